"""Prepares the search of a site that MkDocs has built: ranks the guides first, and leaves out the pages for developers.

Usage: python3 prepare_search.py SITE_DIRECTORY
Debian's mkdocs-material 8.2 supports neither `search.boost` nor `search.exclude`, so this script edits the built files.
"""

import json
import re
import sys
from pathlib import Path

# The search omits the internals.
EXCLUDED = re.compile(r"docs/(design|development)/")

# The factor by which the search multiplies a page's score. The first matching row applies, and a guide matches none.
# The generated lists have a short heading for every operation, so without a factor they would win most searches.
BOOSTS = [
    (re.compile(r"docs/reference/(commands|routes|rpcs)\.html"), 0.1),
    (re.compile(r"docs/(reference/|releases\.html)"), 0.5),
]


def boost(location: str) -> float:
    return next((factor for pages, factor in BOOSTS if pages.match(location)), 1)


def searchable_text(doc: dict[str, str]) -> str:
    """Adds a setting's name without its section, as it appears in YAML, because the search does not split words at a dot."""
    if doc["location"].startswith("docs/reference/configuration.html#") and "." in doc["title"]:
        return f"{doc['text']} YAML key: {doc['title'].partition('.')[2]}"
    return doc["text"]


def write_index(site: Path) -> None:
    file = site / "search/search_index.json"
    index = json.loads(file.read_text(encoding="utf-8"))
    index["docs"] = [
        {**doc, "text": searchable_text(doc), "boost": boost(doc["location"])}
        for doc in index["docs"]
        if not EXCLUDED.match(doc["location"])
    ]
    text = json.dumps(index, separators=(",", ":"))
    file.write_text(text, encoding="utf-8")
    # A page that was opened from a file may load a script, but may not fetch JSON.
    file.with_suffix(".js").write_text(f"var __search = {{index: Promise.resolve({text})}};\n", encoding="utf-8")


def apply_boosts_in_worker(site: Path) -> None:
    """Makes the theme's search worker pass each document's boost to lunr, its search library."""
    (file,) = site.glob("assets/javascripts/workers/search.*.js")
    patched, count = re.subn(
        r"(for\(let (\w+) of \w+\))this\.add\(\2\)", r"\1this.add(\2,{boost:\2.boost})", file.read_text(encoding="utf-8")
    )
    if count != 1:
        sys.exit(f"{file} does not add its documents as mkdocs-material 8.2 does, so the search would ignore the boosts.")
    file.write_text(patched, encoding="utf-8")


if __name__ == "__main__":
    built_site = Path(sys.argv[1])
    write_index(built_site)
    apply_boosts_in_worker(built_site)
