# SPDX-License-Identifier: Apache-2.0
{{- if (.Values.serviceAccount | default dict).create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "trijet.serviceAccountName" . }}
  labels: { app: {{ .Release.Name }} }
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- include "trijet.strings" . | nindent 4 }}
  {{- end }}
{{- end }}
