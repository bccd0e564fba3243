{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/*
Variables for the commands in a pod, which include the drain before it stops, as JSON. The node itself is started
without them: TRIJET_TLS_TRUST would replace the public issuers that it trusts for its log-in provider and archive.
*/}}
{{- define "trijet.commandVariables" -}}
{{- $settings := include "trijet.settings" . | fromJson }}
{{- $variables := dict }}
{{- with include "trijet.issuer" . }}
{{- $_ := set $variables "TRIJET_TLS_TRUST" . }}
{{- if or (eq (get $settings "tls-client-auth" | lower) "require") (eq (get $settings "http-tls-client-auth" | lower) "require") }}
{{- $_ := set $variables "TRIJET_TLS_CERTIFICATE" (get $settings "tls-certificate") }}
{{- $_ := set $variables "TRIJET_TLS_KEY" (get $settings "tls-key") }}
{{- end }}
{{- end }}
{{- /* A company's certificate has the pod's name, not its loopback address. */}}
{{- if and (include "trijet.hasHttps" $settings) (regexMatch "^(0\\.0\\.0\\.0|\\[::\\]):" (get $settings "http-listen")) }}
{{- $_ := set $variables "TRIJET_URL" (printf "https://$(TRIJET_NODE).%s:%s" .Release.Name (include "trijet.port" (get $settings "http-listen"))) }}
{{- end }}
{{- toJson $variables }}
{{- end }}

{{/* The environment of the node's container. It would win over the configuration file, so it omits what that sets. */}}
{{- define "trijet.environment" -}}
{{- $settings := include "trijet.settings" . | fromJson }}
- name: TRIJET_NODE
  valueFrom:
    fieldRef: { fieldPath: metadata.name }
# For a node that joins the cluster later: where the others find it.
- name: TRIJET_MEMBER_ADDRESS
  value: $(TRIJET_NODE).{{ .Release.Name }}:{{ include "trijet.memberPort" $settings }}
{{- if not (or (hasKey $settings "broker-host") (hasKey $settings "brokerip1")) }}
# The address advertised to clients. The pod's name would do, but DNS may not know it yet, or have the previous address.
- name: TRIJET_BROKER_HOST
  valueFrom:
    fieldRef: { fieldPath: status.podIP }
{{- end }}
{{- if not (hasKey $settings "zone") }}
# Kubernetes copies this label from the machine since 1.35; before that it is empty.
- name: TRIJET_ZONE
  valueFrom:
    fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" }
{{- end }}
{{- range $name, $value := include "trijet.commandVariables" . | fromJson }}
- { name: {{ $name }}, value: {{ quote $value }} }
{{- end }}
{{- end }}

{{/* The same with the user's variables. One that replaces the chart's keeps its place: later ones may refer to it. */}}
{{- define "trijet.env" -}}
{{- $names := list }}
{{- $variables := dict }}
{{- range concat (include "trijet.environment" . | fromYamlArray) (.Values.env | default list) }}
{{- $variable := deepCopy . }}
{{- if not (kindIs "invalid" .value) }}{{ $_ := set $variable "value" (include "trijet.text" .value) }}{{ end }}
{{- $names = append $names .name }}
{{- $_ := set $variables .name $variable }}
{{- end }}
{{- $env := list }}
{{- range uniq $names }}{{ $env = append $env (get $variables .) }}{{ end }}
{{- toYaml $env }}
{{- end }}
