# scripts/build-site copies the pages, and appends the navigation.
site_name: Nexus
docs_dir: pages
use_directory_urls: false
theme:
  name: material
  custom_dir: theme
  font: false
markdown_extensions:
- toc:
    permalink: true
    toc_depth: 3
    slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # GitHub's anchors
- pymdownx.superfences:
    custom_fences:
    - {name: mermaid, class: diagram, format: !!python/name:pymdownx.superfences.fence_div_format ''}
