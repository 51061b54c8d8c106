# /etc/ovnha/site.yaml: example for three hosts with Debian or Ubuntu packages.
# To generate your own, run "ovnha init --ssh root@10.0.0.1".
# This file can contain commands, so make it writable only by its owner (chmod 640).
profile: debian
members:
  - { name: ovn1, address: 10.0.0.1, ssh: root@10.0.0.1 }
  - { name: ovn2, address: 10.0.0.2, ssh: root@10.0.0.2 }
  - { name: ovn3, address: 10.0.0.3, ssh: root@10.0.0.3 }
expected: { members: 3 }
backups: /var/backups/ovn
identity: /var/lib/ovnha/identity.json
