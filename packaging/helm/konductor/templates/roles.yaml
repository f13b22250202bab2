{{- include "konductor.file" (list . "roles") }}
