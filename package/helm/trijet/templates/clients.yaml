# SPDX-License-Identifier: Apache-2.0
{{- if .Values.oneAddress.enabled }}
# The one address of clients: it leads to the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-clients
  labels: { app: {{ .Release.Name }} }
  {{- with .Values.oneAddress.annotations }}
  annotations: {{- include "trijet.strings" . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.oneAddress.type }}
  selector: { app: {{ .Release.Name }} }
  ports:
    {{- range $port := include "trijet.ports" . | fromJsonArray }}
    {{- if has .name (list "namesrv" "grpc") }}
    - { name: {{ .name }}, port: {{ .port }} }
    {{- else if eq .name "broker" }}
    # Also for the broker names that the cluster may get later.
    {{- range $i := until 18 }}
    - { name: broker-{{ add 1 $i }}, port: {{ add $port.port (mul 100 $i) }} }
    {{- end }}
    {{- end }}
    {{- end }}
{{- end }}
