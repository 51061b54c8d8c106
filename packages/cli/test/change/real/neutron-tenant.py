"""neutron-tenant.py early|late OPTIONS...: makes a tenant's changes through Neutron's plugins, and prints all IDs as JSON."""
import json
import sys

from neutron.cmd.ovn import neutron_ovn_db_sync_util as tool
from neutron import manager
from neutron.common import config
from neutron.db.migration.models import head
from neutron_lib import context
from neutron_lib.api import attributes
from neutron_lib.db import api as db_api
from neutron_lib.plugins import directory

tool.setup_conf()
config.init(sys.argv[2:])
config.setup_logging()
head.get_metadata().create_all(db_api.CONTEXT_WRITER.get_engine())
manager.init()
core, l3 = directory.get_plugin(), directory.get_plugin("L3_ROUTER_NAT")

# The API server would do this when it starts its workers.
driver = core.mechanism_manager.mech_drivers["ovn"].obj
driver._create_neutron_pg_drop()
driver.nb_ovn = tool.impl_idl_ovn.OvsdbNbOvnIdl.from_worker(tool.worker.MaintenanceWorker)
driver.sb_ovn = tool.impl_idl_ovn.OvsdbSbOvnIdl.from_worker(tool.worker.MaintenanceWorker)
driver._post_fork_event.set()
admin = context.get_admin_context


def create(plugin, kind, **fields):
    known = attributes.RESOURCES.get(f"{kind}s", {})
    defaults = {name: about["default"] for name, about in known.items() if "default" in about}
    body = {**defaults, "tenant_id": "tenant", "project_id": "tenant", "description": "", **fields}
    return getattr(plugin, f"create_{kind}")(admin(), {kind: body})["id"]


def create_project(name, cidr):
    network = create(core, "network", name=name, mtu=1400)
    subnet = create(core, "subnet", network_id=network, cidr=cidr, ip_version=4)
    router = create(l3, "router", name=name, admin_state_up=True)
    l3.add_router_interface(admin(), router, {"subnet_id": subnet})
    group = create(core, "security_group", name=name)
    create(core, "security_group_rule", security_group_id=group, direction="ingress", ethertype="IPv4",
           protocol="tcp", port_range_min=22, port_range_max=22,
           remote_ip_prefix=None, remote_group_id=None, remote_address_group_id=None)
    create(core, "port", name=name, network_id=network, security_groups=[group])


def ids(plugin, kind, **filters):
    return sorted(one["id"] for one in getattr(plugin, f"get_{kind}s")(admin(), filters))


if sys.argv[1] == "early":
    create_project("early", "192.0.2.0/24")
    create(core, "security_group", name="unused")
else:
    core.delete_security_group_rule(admin(), *ids(core, "security_group_rule", protocol=["tcp"]))
    core.delete_security_group(admin(), *ids(core, "security_group", name=["unused"]))
    core.delete_port(admin(), *ids(core, "port", name=["early"]))
    create_project("late", "198.51.100.0/24")

print(json.dumps({
    "Logical_Switch": ids(core, "network"),
    "Logical_Switch_Port": ids(core, "port"),
    "Logical_Router": ids(l3, "router"),
    "Port_Group": ids(core, "security_group"),
    "ACL": ids(core, "security_group_rule"),
}))
