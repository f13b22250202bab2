# The manual as a site: `make docs`. The navigation comes from docs/README.md.
site_name: Konductor
site_dir: build/site
strict: true
hooks: [packaging/docs/docs_site.py]
extra_css: [site.css]
theme:
  name: material
  font: false # would be loaded from Google
  # toc.integrate leaves the width to code and tables. navigation.indexes would take "Examples" for the index of its part, and hide it.
  features: [navigation.tabs, toc.integrate, search.highlight]
  palette:
  - {media: "(prefers-color-scheme: light)", scheme: default, toggle: {icon: material/weather-night, name: Dark}}
  - {media: "(prefers-color-scheme: dark)", scheme: slate, toggle: {icon: material/weather-sunny, name: Light}}
markdown_extensions:
- pymdownx.highlight
- pymdownx.superfences
- toc:
    permalink: true
    slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # the anchors that GitHub makes
