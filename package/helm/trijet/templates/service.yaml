# SPDX-License-Identifier: Apache-2.0
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: { app: {{ .Release.Name }} }
spec:
  clusterIP: None
  # Members find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: {{ .Release.Name }} }
  ports:
    {{- range include "trijet.ports" . | fromJsonArray }}
    - { name: {{ .name }}, port: {{ .port }} }
    {{- end }}
