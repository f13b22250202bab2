"""Hooks for mkdocs.yml. They make a site of pages that are written for the repository. Each warning fails the build."""
import logging
import os
import re
import shutil
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
log = logging.getLogger("mkdocs.hooks")
linked_files: set[Path] = set()  # outside of docs/
# The search reads these signs as operators, and finds nothing for `--timeout` or for a message with a colon.
PLAIN_QUERY = """query => query.replace(/["*+:^~?-]/g, " ").trim()"""
SEARCH_WORKER = "assets/javascripts/workers/ranked.js"


def with_siblings(title: str, page: str) -> dict[str, Any]:
    """A README.md brings the other pages of its directory, in the order of its links, unless the index lists them."""
    index = (DOCS / "README.md").read_text()
    text = (DOCS / page).read_text()
    files = sorted((DOCS / page).parent.glob("*.md"), key=lambda one: (text.find(f"]({one.name}"), one.name))
    others = [str(one.relative_to(DOCS)) for one in files if f"]({one.relative_to(DOCS)}) |" not in index]
    return {title: [{"Overview": page}, *others] if page.endswith("README.md") and others else page}


def on_config(config: Any) -> None:
    config["nav"] = [{"Index": "README.md"}]
    for section in (DOCS / "README.md").read_text().split("\n## ")[1:]:
        rows = re.findall(r"^\| \[(.+?)\]\((.+?)\)", section, re.MULTILINE)
        config["nav"].append({section.partition("\n")[0]: [with_siblings(*row) for row in rows]})


def on_nav(nav: Any, files: Any, **_: Any) -> None:
    for file in files.documentation_pages():
        if file.page not in nav.pages:
            log.warning("docs/%s is in no table of docs/README.md: add a row", file.src_path)


def copy_of(file: Path) -> str:
    return f"repository/{file.relative_to(ROOT)}.txt"


def with_plain_bars(row: re.Match[str]) -> str:
    """GitHub needs a backslash before a bar in a table, also in code. There Python-Markdown would show it."""
    return re.sub(r"`[^`]*`", lambda code: code[0].replace(r"\|", "|"), row[0])


def on_page_markdown(markdown: str, page: Any, **_: Any) -> str:
    def retarget(link: re.Match[str]) -> str:
        target = (Path(page.file.abs_src_path).parent / link["path"]).resolve()
        if target.is_relative_to(DOCS) or not target.is_file():
            return link[0]
        linked_files.add(target)
        # As HTML, because mkdocs refuses a link to a file that is not in docs/.
        return f'<a href="{os.path.relpath(copy_of(target), page.url or ".")}">{link["text"]}</a>'

    markdown = re.sub(r"\[(?P<text>[^]]+)\]\((?P<path>\.\./[^)#]+)[^)]*\)", retarget, markdown)
    return re.sub(r"(?m)^\|.*", with_plain_bars, markdown)


def on_page_content(html: str, **_: Any) -> str:
    """Keeps a flag or a name in one line: see site.css."""
    return re.sub(r"<code>([^<\s]{1,32})</code>", r'<code class="word">\1</code>', html)


def on_post_page(html: str, page: Any, **_: Any) -> str:
    worker = os.path.relpath(SEARCH_WORKER, page.url or ".")
    return html.replace("</head>", f'<script>var __search = {{transform: {PLAIN_QUERY}, worker: "{worker}"}}</script></head>', 1)


def write_search_worker(worker: Path) -> None:
    parts = [*worker.parent.glob("search*.js"), ROOT / "packaging/docs/docs_search.js"]
    worker.write_bytes(b"\n".join(part.read_bytes() for part in parts))


def check_addresses(site: Path) -> None:
    """mkdocs 1.4 checks no anchors."""
    pages = {page: page.read_text() for page in site.rglob("index.html")}
    for page, html in pages.items():
        for tag, address in re.findall(r'<(\w+)[^<>]*? (?:href|src)="([^"]*)"', html):
            url = urlsplit(address)
            target = (page.parent / unquote(url.path)).resolve()
            target = target / "index.html" if target.is_dir() else target
            if url.netloc:
                if tag != "a":
                    log.warning("%s loads %s from another host", page, address)
            elif not target.exists() or (url.fragment and f'id="{unquote(url.fragment)}"' not in pages.get(target, "")):
                log.warning("%s links to %s, which the site does not have", page, address)


def on_post_build(config: Any) -> None:
    site = Path(config["site_dir"]).resolve()
    for file in linked_files:
        copy = site / copy_of(file)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(file, copy)
    write_search_worker(site / SEARCH_WORKER)
    check_addresses(site)
