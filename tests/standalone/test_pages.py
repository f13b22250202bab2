"""Which lines of a page are commands."""
from harness.cases import each
from harness.pages import commands_of, steps_of

# name, page, commands
PAGES = [
    ("none", "Run `make test`.\n", []),
    ("each line of a block", "```\nmake image\nkubectl get pods\n```\n", ["make image", "kubectl get pods"]),
    ("the comment stays, the shell knows it", "```\nmake image   # slow\n```\n", ["make image   # slow"]),
    ("a line that is only a comment", "```\n# first\nmake image\n\n```\n", ["make image"]),
    ("output after a prompt", "```console\n$ kondctl version\n0.1.0\n$ make\n```\n", ["kondctl version", "make"]),
    ("a continued line", "```sh\nkubectl get \\\n  pods\n```\n", ["kubectl get   pods"]),
    ("a manifest", "```yaml\nkind: Semaphore\n```\n", []),
    ("a manifest between two blocks", "```\na\n```\ntext\n```yaml\nb: c\n```\n```bash\nd\n```\n", ["a", "d"]),
]


@each("name, page, commands", PAGES)
def test_commands_of_a_page(name, page, commands):
    assert commands_of(page) == commands


def test_steps_have_the_output_below_their_command():
    page = "```\nmake\n```\n```yaml\na: b\n```\n```console\n$ quiet &\n$ loud\none\n\ntwo\n```\n"
    assert steps_of(page) == [("make", None), ("quiet &", ""), ("loud", "one\n\ntwo\n")]
