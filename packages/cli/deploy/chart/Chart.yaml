apiVersion: v2
name: ovnha
description: Prometheus exporter, automatic recovery and backups for the Kube-OVN databases
version: "0.7.0"
kubeVersion: ">=1.30.0-0"
