# SPDX-License-Identifier: Apache-2.0
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: { app: {{ .Release.Name }} }
data:
  trijet.conf: |
    {{- $name := .Release.Name }}
    {{- $members := list }}
    {{- range $i := until (int .Values.initialNodes) }}
    {{- $members = append $members (printf "%s-%d@%s-%d.%s:10912" $name $i $name $i $name) }}
    {{- end }}
    mode = raft
    members = {{ join "," $members }}
    join = auto
    secret-file = /run/trijet/secret
    broker-listen = 0.0.0.0:10911
    namesrv-listen = 0.0.0.0:9876
    grpc-listen = 0.0.0.0:8081
    http-listen = 0.0.0.0:8071
    {{- if .Values.oneAddress.enabled }}
    public-host = {{ .Values.oneAddress.host | default (printf "%s-clients.%s.svc" $name .Release.Namespace) }}
    {{- end }}
    {{- range $key, $value := .Values.settings }}
    {{ $key }} = {{ $value }}
    {{- end }}
