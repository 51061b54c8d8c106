# The same with python-ovs, in its best case: it replicates one column of one table, with a condition that selects no row.
import json
import sys
import time

import ovs.db.idl
import ovs.poller

remote, warm_up, count, schema = sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), sys.argv[4]

helper = ovs.db.idl.SchemaHelper(schema)
helper.register_columns("Logical_Switch", ["name"])
idl = ovs.db.idl.Idl(remote, helper)
idl.cond_change("Logical_Switch", [False])
idl.run()
while not idl.has_ever_connected():
    poller = ovs.poller.Poller()
    idl.wait(poller)
    poller.block()
    idl.run()


def write(index):
    transaction = ovs.db.idl.Transaction(idl)
    transaction.insert(idl.tables["Logical_Switch"]).name = f"python{index}"
    status = transaction.commit_block()
    if status != ovs.db.idl.Transaction.SUCCESS:
        sys.exit(f"the transaction ended with the status {status}")


for index in range(warm_up):
    write(index)
start, cpu_before = time.perf_counter(), time.process_time()
for index in range(warm_up, warm_up + count):
    write(index)
wall, cpu = time.perf_counter() - start, time.process_time() - cpu_before
print(json.dumps({"perSecond": count / wall, "cpuUs": cpu * 1e6 / count}))
