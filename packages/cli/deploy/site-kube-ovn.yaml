# /etc/ovnha/site.yaml: example for Kube-OVN with three masters. Each member is named after its node.
# To generate your own, run "ovnha init --pod NAMESPACE/POD".
# This file can contain commands, so make it writable only by its owner (chmod 640).
profile: kube-ovn
members:
  - { name: master-1, address: 172.18.0.2, ssh: root@172.18.0.2 }
  - { name: master-2, address: 172.18.0.3, ssh: root@172.18.0.3 }
  - { name: master-3, address: 172.18.0.4, ssh: root@172.18.0.4 }
expected: { members: 3 }
backups: /var/backups/ovn
