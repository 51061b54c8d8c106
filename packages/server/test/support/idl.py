# python-ovs takes a lock, inserts a switch with a port, follows a condition, and prints what its replica has.
import sys

import ovs.db.idl
import ovs.poller

remote, schema = sys.argv[1:]
helper = ovs.db.idl.SchemaHelper(schema)
helper.register_all()
idl = ovs.db.idl.Idl(remote, helper)
switches = idl.tables["Logical_Switch"].rows


def until(is_done):
    idl.run()
    while not is_done():
        poller = ovs.poller.Poller()
        idl.wait(poller)
        poller.block()
        idl.run()


idl.set_lock("writer")
until(lambda: len(switches) == 1 and idl.has_lock)
txn = ovs.db.idl.Transaction(idl)
port = txn.insert(idl.tables["Logical_Switch_Port"])
port.name = "p0"
switch = txn.insert(idl.tables["Logical_Switch"])
switch.name = "sw1"
switch.ports = [port]
print(txn.commit_block())
until(lambda: len(switches) == 2)

txn = ovs.db.idl.Transaction(idl)
for row in switches.values():
    row.verify("name")
    row.setkey("external_ids", "seen", row.name)
print(txn.commit_block())

idl.cond_change("Logical_Switch", [["name", "==", "sw1"]])
until(lambda: len(switches) == 1)
for row in switches.values():
    print(row.name, row.external_ids, [each.name for each in row.ports])
