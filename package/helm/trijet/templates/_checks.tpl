{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* Rejects values and changes that cannot work. 'lookup' finds nothing under 'helm template': no change is seen there. */}}
{{- define "trijet.check" -}}
{{- include "trijet.checkRange" (list "initialNodes" .Values.initialNodes 9) }}
{{- include "trijet.checkRange" (list "nodes" .Values.nodes 128) }}
{{- include "trijet.checkFiles" . }}
{{- $configuration := lookup "v1" "ConfigMap" .Release.Namespace .Release.Name | dig "data" "trijet.conf" "" }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $running := int .Values.initialNodes }}
{{- if $configuration }}{{ include "trijet.checkInitialNodes" (list . $configuration) }}{{ end }}
{{- if $set }}
{{- include "trijet.checkStorage" (list . (first $set.spec.volumeClaimTemplates).spec) }}
{{- $running = int $set.spec.replicas }}
{{- else if $configuration }}
{{- /* The StatefulSet was deleted without its pods, to enlarge the volumes. */}}
{{- $running = 0 }}
{{- range (lookup "v1" "Pod" .Release.Namespace "").items }}
{{- if regexMatch (printf "^%s-[0-9]+$" $.Release.Name) .metadata.name }}
{{- $running = max $running (regexFind "[0-9]+$" .metadata.name | atoi | add1) | int }}
{{- end }}
{{- end }}
{{- end }}
{{- include "trijet.checkNodes" (list . $running (or $set $configuration)) }}
{{- end }}

{{/* (list NAME VALUE MAX) */}}
{{- define "trijet.checkRange" -}}
{{- $text := include "trijet.text" (index . 1) }}
{{- if or (not (regexMatch "^(0|[1-9][0-9]*)$" $text)) (gt (atoi $text) (last .)) (and (eq $text "0") (ne (first .) "nodes")) }}
{{- fail (printf "%s is %s: give a number from 1 to %d" (first .) $text (last .)) }}
{{- end }}
{{- end }}

{{- define "trijet.checkFiles" -}}
{{- range $key, $file := .Values.secretFiles }}
{{- if or (not (regexMatch "^[A-Za-z-]+$" $key)) (eq $key "secret") }}
{{- fail (printf "secretFiles.%s is not a setting that names a file, such as first-user-file" $key) }}
{{- end }}
{{- $given := kindIs "map" $file | ternary $file dict }}
{{- if not (and $given.secretName $given.key) }}
{{- fail (printf "secretFiles.%s needs secretName and key, as {secretName: trijet-admin, key: admin.yml}" $key) }}
{{- end }}
{{- end }}
{{- end }}

{{/* (list ROOT CONFIGURATION) */}}
{{- define "trijet.checkInitialNodes" -}}
{{- $root := first . }}
{{- $before := regexFind "(?m)^members = .*$" (last .) | splitList "," | len }}
{{- $now := get (include "trijet.settings" $root | fromJson) "members" | splitList "," | len }}
{{- if and (ne $before $now) (not (hasKey (include "trijet.userSettings" $root | fromJson) "members")) }}
{{- fail (printf "initialNodes is %d, but the cluster was formed with %d, and that cannot change: keep initialNodes=%d, and set nodes for more or fewer" $now $before $before) }}
{{- end }}
{{- end }}

{{/* A quantity of Kubernetes in bytes: its API returns 0.5Ti as 512Gi. */}}
{{- define "trijet.bytes" -}}
{{- $units := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15
      "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 }}
{{- $text := include "trijet.text" . }}
{{- $unit := regexFind "[A-Za-z]*$" $text }}
{{- printf "%.0f" (mulf (trimSuffix $unit $text) (get $units $unit)) }}
{{- end }}

{{/* (list ROOT CLAIM) */}}
{{- define "trijet.checkStorage" -}}
{{- $name := (first .).Release.Name }}
{{- $storage := (first .).Values.storage }}
{{- $size := (last .).resources.requests.storage }}
{{- $class := (last .).storageClassName | default "" }}
{{- if ne (include "trijet.bytes" $size) (include "trijet.bytes" $storage.size) }}
{{- fail (printf "storage.size is %s, but the StatefulSet has %s, and Kubernetes cannot change that: keep storage.size=%s. For larger volumes, enlarge each claim data-%s-N, run 'kubectl -n %s delete statefulset %s --cascade=orphan', and upgrade again" (include "trijet.text" $storage.size) $size $size $name (first .).Release.Namespace $name) }}
{{- end }}
{{- if ne $class ($storage.className | default "") }}
{{- fail (printf "storage.className is '%s', but the StatefulSet has '%s', and Kubernetes cannot change that: keep '%s'" ($storage.className | default "") $class $class) }}
{{- end }}
{{- end }}

{{/*
(list ROOT RUNNING EXISTS). A StatefulSet deletes all surplus pods at once, whatever the disruption budget says, and an
upgrade that forgets a value would do so: only nodes that have left the cluster may go.
*/}}
{{- define "trijet.checkNodes" -}}
{{- $root := first . }}
{{- $nodes := int $root.Values.nodes }}
{{- $running := index . 1 }}
{{- $removed := $root.Values.removedNodes | default list }}
{{- $lost := list }}
{{- range $i := until (max $nodes $running | int) }}
{{- $node := printf "%s-%d" $root.Release.Name $i }}
{{- if and (lt $i $nodes) (has $node $removed) }}
{{- fail (printf "removedNodes has %s, which runs with nodes=%d: take it off that list" $node $nodes) }}
{{- else if and (ge $i $nodes) (not (has $node $removed)) }}
{{- $lost = append $lost $node }}
{{- end }}
{{- end }}
{{- /* With none, the whole cluster is stopped on purpose, and keeps its volumes. */}}
{{- if and $lost (gt $nodes 0) }}
{{- if last . }}
{{- fail (printf "nodes is %d, but %d run: this would delete %s at once. Keep them with nodes=%d; or run 'trijet node remove %s' first, and list them in removedNodes" $nodes $running (join ", " $lost) $running (join " " $lost)) }}
{{- end }}
{{- fail (printf "nodes is %d, but a cluster forms only when all %d initialNodes run: set nodes=%d. If %s left an existing cluster, list them in removedNodes" $nodes $running $running (join ", " $lost)) }}
{{- end }}
{{- end }}
