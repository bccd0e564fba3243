# SPDX-License-Identifier: Apache-2.0
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: { app: {{ .Release.Name }} }
data:
  trijet.conf: |
    {{- range $key, $value := include "trijet.settings" . | fromJson }}
    {{ $key }} = {{ $value }}
    {{- end }}
