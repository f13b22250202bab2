module konductor.io/plugin

go 1.24.0
