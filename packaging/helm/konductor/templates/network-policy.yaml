{{- /* `helm upgrade --reuse-values` of an older release has none of these values. */ -}}
{{- $values := .Values.networkPolicy | default dict }}
{{- if $values.enabled }}
{{- /*
A policy cannot name a Service, and Kubernetes leaves open whether it sees a packet before or after the Service has rewritten it.
So both ports are open: that of the Service `kubernetes`, and those of its endpoints. `lookup` finds nothing without a cluster.
*/}}
{{- $ports := list 443 }}
{{- range $values.apiServerPorts | default (list 6443) }}
{{- $ports = append $ports (int .) }}
{{- end }}
{{- range (lookup "discovery.k8s.io/v1" "EndpointSlice" "default" "kubernetes").ports }}
{{- $ports = append $ports (int .port) }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: konductor
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "konductor.labels" (list $) }}
spec:
  podSelector:
    matchExpressions:
    - {key: app.kubernetes.io/name, operator: In, values: [konductor, konductor-jobs, konductor-pods]}
  policyTypes: [Ingress, Egress]
  ingress:
  - ports: [{protocol: TCP, port: {{ $values.metricsPort | default 9472 }}}] # metrics. Probes come from the Pod's node, which no policy blocks
    {{- with $values.metricsFrom }}
    from: {{ toJson . }}
    {{- end }}
  egress:
  - ports: # the API server
    {{- range uniq $ports }}
    - {protocol: TCP, port: {{ . }}}
    {{- end }}
    {{- with $values.apiServerCIDRs }}
    to:
    {{- range . }}
    - ipBlock: {cidr: {{ quote . }}}
    {{- end }}
    {{- end }}
  - ports: # DNS, which may be a cache on the node. The DNS Pods of OpenShift listen on 5353
    - {protocol: UDP, port: 53}
    - {protocol: TCP, port: 53}
    - {protocol: UDP, port: 5353}
    - {protocol: TCP, port: 5353}
{{- end }}
