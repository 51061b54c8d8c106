apiVersion: v2
name: ovnha
description: Exporter, keeper and backups for the databases of Kube-OVN
version: "0.3.0"
kubeVersion: ">=1.30.0-0"
