# Follows one table with python-ovs, and prints a line when it is ready and after each change. It keeps no reverse index.
import os
import sys

import ovs.db.idl
import ovs.poller

remote, table, schema = sys.argv[1:]


class Follower(ovs.db.idl.Idl):
    def notify(self, event, row, updates=None):
        os.write(1, b"\n")


helper = ovs.db.idl.SchemaHelper(schema)
helper.register_table(table)
idl = Follower(remote, helper)
while True:
    idl.run()
    poller = ovs.poller.Poller()
    idl.wait(poller)
    poller.block()
