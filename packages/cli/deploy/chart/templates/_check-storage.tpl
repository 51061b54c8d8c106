{{- /* Checks that the volumes can be created, and that they will be there in an outage. */}}

{{- /* Fails if hostPath.path is in a directory that a reboot, a node reset or a network cleanup script clears. */}}
{{- define "ovnha.checkHostPath" }}
  {{- $path := include "ovnha.hostPath" . }}
  {{- $cleared := concat
    (list "/run" "/var/run" "/tmp" "/var/tmp" "/dev" "/var/log" "/var/lib/kubelet" "/etc/cni" "/opt/cni" "/var/lib/cni")
    (list "/etc/origin" "/etc/ovn" "/etc/openvswitch" "/var/lib/ovn" "/var/lib/openvswitch") }}
  {{- range lookup "apps/v1" "Deployment" .Release.Namespace "ovn-central" | dig "spec" "template" "spec" "volumes" list }}
    {{- with .hostPath }}{{ $cleared = append $cleared (clean .path) }}{{ end }}
  {{- end }}
  {{- range $cleared }}
    {{- if hasPrefix (print . "/") (print $path "/") }}
      {{- fail (printf "hostPath.path %s is in %s, which a reboot or a cleanup script can clear together with the databases; use a directory such as /var/backups/ovnha" $path .) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Converts a quantity such as 20Gi to bytes. */}}
{{- define "ovnha.bytes" }}
  {{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 }}
  {{- $unit := regexFind "[A-Za-z]*$" . }}
  {{- mulf (trimSuffix $unit .) (get $units $unit | default 1) | int64 }}
{{- end }}

{{- /* The name of the default storage class. Of several, Kubernetes uses the newest. */}}
{{- define "ovnha.defaultClass" }}
  {{- $newest := dict "name" "" "creationTimestamp" "" }}
  {{- range (lookup "storage.k8s.io/v1" "StorageClass" "" "").items }}
    {{- $marks := pick (.metadata.annotations | default dict) "storageclass.kubernetes.io/is-default-class" "storageclass.beta.kubernetes.io/is-default-class" }}
    {{- if and (has "true" (values $marks)) (gt .metadata.creationTimestamp $newest.creationTimestamp) }}
      {{- $newest = .metadata }}
    {{- end }}
  {{- end }}
  {{- $newest.name }}
{{- end }}

{{- /* The name of the smallest PersistentVolume that can bind to "claim", with "class" and "size", and is not in "taken". */}}
{{- define "ovnha.freeVolume" }}
  {{- $best := dict "name" "" }}
  {{- range (lookup "v1" "PersistentVolume" "" "").items }}
    {{- $bytes := include "ovnha.bytes" .spec.capacity.storage | int64 }}
    {{- $isReserved := and (eq (dig "claimRef" "name" "" .spec) $.claim) (ne (dig "status" "phase" "" .) "Released") }}
    {{- $isFree := and (not .spec.claimRef) (not (has .metadata.name $.taken)) (eq (.spec.storageClassName | default "") $.class) }}
    {{- $fits := and (ge $bytes (include "ovnha.bytes" $.size | int64)) (has $.mode .spec.accessModes) }}
    {{- if and (or $isReserved $isFree) $fits (or (not $best.name) (lt $bytes $best.bytes)) }}
      {{- $best = dict "name" .metadata.name "bytes" $bytes }}
    {{- end }}
  {{- end }}
  {{- $best.name }}
{{- end }}

{{- /* Fails if a claim would stay Pending. Returns one line of warning for each claim that is not known to be local. */}}
{{- define "ovnha.checkStorage" }}
  {{- $claims := dict }}
  {{- if not (include "ovnha.backupDirectory" .) }}{{ $_ := set $claims (include "ovnha.backupClaim" .) .Values.backups }}{{ end }}
  {{- if and .Values.state.claim (not (include "ovnha.usesHostPath" .)) }}{{ $_ := set $claims "ovnha-state" .Values.state }}{{ end }}
  {{- /* The kubelet mounts these volumes itself. Even a CSI driver for local disks may need the pod network to start. */}}
  {{- $localProvisioners := list "rancher.io/local-path" "openebs.io/local" "microk8s.io/hostpath" "k8s.io/minikube-hostpath" }}
  {{- $remedy := "To use a node's disk instead, add --set hostPath.node=NODE" }}
  {{- $taken := list }}
  {{- range $name, $values := $claims }}
    {{- $claim := lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $name }}
    {{- if and $values.existingClaim (not $claim) }}
      {{- fail (printf "backups.existingClaim: the namespace %s has no PersistentVolumeClaim %s; create it first" $.Release.Namespace $name) }}
    {{- end }}
    {{- $class := dig "spec" "storageClassName" ($values.storageClass | default (include "ovnha.defaultClass" $)) $claim }}
    {{- $provisioner := "" }}
    {{- if $class }}{{ $provisioner = lookup "storage.k8s.io/v1" "StorageClass" "" $class | dig "provisioner" "" }}{{ end }}
    {{- $size := dig "spec" "resources" "requests" "storage" $values.size $claim }}
    {{- $mode := dig "spec" "accessModes" (list "ReadWriteOnce") $claim | first }}
    {{- $volume := or (dig "spec" "volumeName" "" $claim) (include "ovnha.freeVolume" (dict "claim" $name "class" $class "size" $size "mode" $mode "taken" $taken)) }}

    {{- $remote := "" }}
    {{- if $volume }}
      {{- $taken = append $taken $volume }}
      {{- $spec := lookup "v1" "PersistentVolume" "" $volume | dig "spec" dict }}
      {{- if not (or $spec.local $spec.hostPath) }}{{ $remote = printf "the PersistentVolume %s" $volume }}{{ end }}
    {{- else if has $provisioner (list "" "kubernetes.io/no-provisioner") }}
      {{- $cause := "the cluster has no default storage class" }}
      {{- if $class }}{{ $cause = printf "the storage class %s %s" $class (empty $provisioner | ternary "does not exist" "has no provisioner") }}{{ end }}
      {{- fail (printf "the PersistentVolumeClaim %s would stay Pending: %s, and no matching PersistentVolume of %s is available. %s" $name $cause $size $remedy) }}
    {{- else if not (has $provisioner $localProvisioners) }}
      {{- $remote = printf "the storage class %s (%s)" $class $provisioner }}
    {{- end }}
    {{- if $remote }}
      {{- printf "The PersistentVolumeClaim %s uses %s, which is not known to be local. If mounting it needs the pod network, the keeper cannot start during an OVN outage. %s\n" $name $remote $remedy }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Returns a warning if an upgrade changes where the backups are stored. */}}
{{- define "ovnha.movedBackups" }}
  {{- $pod := lookup "apps/v1" "Deployment" .Release.Namespace "ovnha" | dig "spec" "template" "spec" dict }}
  {{- $wanted := include "ovnha.backupVolume" . | fromYamlArray | first }}
  {{- $isSameNode := or (.Values.hostPath).anyNode (deepEqual $pod.affinity (include "ovnha.nodeAffinity" . | fromYaml)) }}
  {{- $remedy := "Take a backup now, by creating a Job from cronjob/ovnha-backup" }}
  {{- if and $wanted.hostPath .Values.backups.atInstall }}{{ $remedy = "The new pod takes a full backup" }}{{ end }}
  {{- range $pod.volumes }}
    {{- if and (eq .name "backups") (or (not (deepEqual . $wanted)) (and .hostPath (not $isSameNode))) }}
      {{- $old := print "on the PersistentVolumeClaim " (.persistentVolumeClaim).claimName }}
      {{- with .hostPath }}{{ $old = printf "in %s on the previous pod's node" .path }}{{ end }}
      {{- printf "The backup location has changed. Earlier backups remain %s, but ovnha will no longer find them. %s.\n" $old $remedy }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Warns if an upgrade keeps the image of a chart that used a subPath. Its keeper refuses a volume whose top others can write to. */}}
{{- define "ovnha.outdatedImage" }}
  {{- $pod := lookup "apps/v1" "Deployment" .Release.Namespace "ovnha" | dig "spec" "template" "spec" dict }}
  {{- range $pod.containers }}
    {{- if and (eq .name "keeper") (eq .image (include "ovnha.image" $)) (contains "subPath" (toJson .volumeMounts)) }}
      {{- printf "The previous chart also used the image %s. With this chart, an older keeper may be unable to make repairs. Unless you have rebuilt that image, upgrade again with --set image=IMAGE.\n" .image }}
    {{- end }}
  {{- end }}
{{- end }}
