{{- /*
Two rules for all templates:
- A value may be missing, because `helm upgrade --reuse-values` takes the defaults of the previous chart.
- Print a user's values with toJson or quote. toYaml drops the quotes of "=", which PyYAML then cannot read.
*/ -}}

{{- /* The labels of an object. It takes a list: the chart, and any dicts with more labels. Earlier ones win. */ -}}
{{- define "konductor.labels" -}}
{{- $labels := dict "app.kubernetes.io/part-of" "konductor" }}
{{- range append (rest .) (first .).Values.commonLabels }}
{{- $labels = merge $labels (. | default dict) }}
{{- end }}
{{- toJson $labels }}
{{- end }}

{{- /*
Prints generated manifests with the chart's labels. It takes a dict: chart, text, and crdsStay.
As long as the CRDs stay, holders need their roles to renew. With konductor-kind-* the operator reports a removed plugin.
*/ -}}
{{- define "konductor.objects" -}}
{{- range regexSplit "(?m)^---\\s*$" .text -1 }}
{{- with fromYaml . }}
{{- $_ := set .metadata "labels" (include "konductor.labels" (list $.chart .metadata.labels) | fromJson) }}
{{- $lasting := "^(CustomResourceDefinition/|ClusterRole/konductor-(kind-|(user|wait|view|edit|act-for-others)([.]|$)))" }}
{{- if and $.crdsStay (regexMatch $lasting (printf "%s/%s" .kind .metadata.name)) }}
{{- $_ := merge .metadata (dict "annotations" (dict "helm.sh/resource-policy" "keep")) }}
{{- end }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Prints files/NAME.yaml for the namespace of the release. It takes a list: the chart and NAME. */ -}}
{{- define "konductor.file" -}}
{{- $chart := first . }}
{{- $text := $chart.Files.Get (printf "files/%s.yaml" (last .))
  | replace "namespace: konductor-system" (printf "namespace: %q" $chart.Release.Namespace)
  | replace "serviceaccount:konductor-system:" (printf "serviceaccount:%s:" $chart.Release.Namespace) }}
{{- include "konductor.objects" (dict "chart" $chart "text" $text "crdsStay" (or $chart.Values.crds.keep (not $chart.Values.crds.enabled))) }}
{{- end }}
