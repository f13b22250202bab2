{{- /* A label selector as `konductor manifests` prints it: a list of matchExpressions. */ -}}
{{- define "konductor.matchExpressions" -}}
{{- $all := list }}
{{- range $key, $value := .matchLabels }}
{{- $all = append $all (dict "key" $key "operator" "In" "values" (list $value)) }}
{{- end }}
{{- range .matchExpressions }}
{{- $all = append $all (empty .values | ternary (omit . "values") .) }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{- /* Prints why no Pod can wait for an item of a rule's list, as far as the chart knows. It takes a list: the chart, the rule, the item. */ -}}
{{- define "konductor.itemProblem" -}}
{{- $chart := first . }}
{{- $kinds := $chart.Files.Get "files/rules/kinds.yaml" | fromYaml }}
{{- $kind := last . | splitList "/" | first | lower | trimSuffix ".sync.konductor.io" }}
{{- if not (regexMatch "^[^/=]+(/[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?){1,2}(=0*[1-9][0-9]*)?$" (last .)) -}}
is not KIND/[NAMESPACE/]NAME[=NUMBER], with names in lower case
{{- else if not (hasKey $kinds $kind) }}
{{- if not (or $chart.Values.plugins (contains "." $kind)) -}}
names no kind of Konductor. For a plugin in an image of your own, write KIND.GROUP
{{- end }}
{{- else if eq (get $kinds $kind) "never" -}}
is of a kind that a Pod cannot wait for
{{- else if and (index . 1).until (ne (get $kinds $kind) "until-ready") -}}
must be held for as long as the Pod runs. Remove `until`
{{- end }}
{{- end }}

{{- /* Prints the terms of a rule without its key, or fails. It takes a list: the chart and the rule. */ -}}
{{- define "konductor.terms" -}}
{{- $rule := last . }}
{{- $items := regexFindAll "[^, \\t\\r\\n]+" $rule.for -1 }}
{{- range $i, $item := $items }}
{{- /* The other items are options of the one before them. */}}
{{- if or (eq $i 0) (regexMatch "^[^=]*/" $item) }}
{{- with include "konductor.itemProblem" (append $ $item) }}
{{- fail (printf "pods.rules: in the rule %s, %q %s" $rule.name $item .) }}
{{- end }}
{{- end }}
{{- end }}
{{- if $rule.until }}until=Ready, {{ end }}
{{- with $rule.readyTimeout }}ready-timeout={{ . }}, {{ end }}
{{- join ", " $items }}
{{- end }}

{{- /*
Prints what `konductor manifests --impose` prints. It takes a list: the chart, and an item of pods.rules.
manifests/update writes a skeleton for each shape of a rule. The schema allows only names and label keys that need no quoting.
*/ -}}
{{- define "konductor.rule" -}}
{{- $chart := first . }}
{{- $rule := last . }}
{{- $terms := include "konductor.terms" . }}
{{- $key := $rule.keyFrom | default "none" | splitList ":" }}
{{- $pods := include "konductor.matchExpressions" $rule.selector | fromJsonArray }}
{{- $namespaces := include "konductor.matchExpressions" ($rule.namespaceSelector | default dict) | fromJsonArray }}
{{- if not $pods }}
{{- fail (printf "pods.rules: the rule %s has an empty selector, which would make all Pods wait. Give it matchLabels" $rule.name) }}
{{- end }}
{{- $shape := printf "files/rules/%s-key-%s.yaml" (or $rule.until $rule.services | empty | ternary "ending" "all") (first $key | lower) }}
{{- range $chart.Files.Get $shape | splitList "\n---\n" | rest }}
{{- /* As JSON each string has quotes, so a name such as "123" stays a string. */}}
{{- $object := fromYaml . | toJson | replace "rule-name" $rule.name | replace "KEY_LABEL" (last $key) | fromJson }}
{{- with $object.spec.matchConstraints }}
{{- $_ := set .objectSelector "matchExpressions" $pods }}
{{- $_ := set $object.metadata.annotations "sync.konductor.io/terms" $terms }}
{{- end }}
{{- with $object.spec.matchResources }}
{{- $_ := set .namespaceSelector "matchExpressions" (concat $namespaces .namespaceSelector.matchExpressions) }}
{{- end }}
{{- range $object.spec.mutations }}
{{- $inCel := $terms | replace "\\" "\\\\" | replace "'" "\\'" }}
{{- $_ := set .jsonPatch "expression" (replace "semaphore/the/terms" $inCel .jsonPatch.expression) }}
{{- end }}
{{- if hasPrefix "Mutating" $object.kind }}
{{- $_ := set $object "apiVersion" (print "admissionregistration.k8s.io/" (include "konductor.admissionVersion" $chart)) }}
{{- end }}
{{- $_ := set $object.metadata "labels" (include "konductor.labels" (list $chart $object.metadata.labels) | fromJson) }}
---
{{- range $field, $value := $object }}
{{ $field }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}
