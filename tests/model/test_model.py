"""The model of the grant protocol: the intact one has no error in any state, and each rule left out has one. See README.md."""
import dataclasses
import pathlib
import re
import subprocess
import tempfile

import pytest

HERE = pathlib.Path(__file__).resolve().parent
GRANT_PROTOCOL = HERE / "grant_protocol.pml"
CONFIRMATION = HERE / "confirmation.pml"
MEMORY_MB = 1900  # of one search; two at a time stay below 4 GB
STEP = re.compile(r"^(operator|process|claim|the primitive|the limit) ")


@dataclasses.dataclass(frozen=True)
class Run:
    name: str
    options: str  # of the model: "LIMIT=2 LIVES=2"
    without: str = ""  # the rules left out: "VIEW", "FINAL WAITING"
    unnoticed: str = ""  # why leaving them out makes no error here
    bounded: str = ""  # why the search has an end that the protocol has not
    deep: bool = False
    depth_first: bool = False  # too large or too slow for the shortest way to an error
    model: pathlib.Path = GRANT_PROTOCOL

    @property
    def flags(self):
        # Numbers of claims and operators change under SYMMETRY: not where a trail is to be read.
        symmetry = [] if self.breadth_first or "PLAIN" in self.options else ["-DSYMMETRY"]
        return [f"-D{option}" for option in self.options.split()] + [f"-DNO_{rule}" for rule in self.without.split()] + symmetry

    @property
    def breadth_first(self):
        return self.expects_error and not self.depth_first

    @property
    def expects_error(self):
        return bool(self.without) and not self.unnoticed


ONE_LIFE_1 = "LIMIT=1 CLAIMS=3 RENEWALS=1"
ONE_LIFE_2 = "LIMIT=2 CLAIMS=3 RENEWALS=1"
TWO_LIVES = "LIMIT=1 CLAIMS=2 LIVES=2"
POOL = "LIMIT=2 CLAIMS=2 LIVES=2 ITEMS=1"
ONCE = TWO_LIVES + " OUTCOMES=1"
COUNTED = "tokens are numbers: so many writes of the primitive at most"

INTACT = [
    Run("limit 1", ONE_LIFE_1 + " LOST=1"),
    Run("limit 2", ONE_LIFE_2 + " LOST=1"),
    Run("limit 1, made anew", "LIMIT=1 CLAIMS=3 LIVES=2"),
    Run("limit 2, made anew", "LIMIT=2 CLAIMS=3 LIVES=2", deep=True),
    Run("made anew, renewals, lost answers", TWO_LIVES + " RENEWALS=1 LOST=1"),
    Run("limit changes", ONE_LIFE_2 + " CHANGES=1"),
    Run("three operators", "LIMIT=1 CLAIMS=2 OPERATORS=3 RENEWALS=1 LOST=1"),
    Run("tokens", "LIMIT=1 CLAIMS=2 LIVES=2 REVISIONS=8", bounded=COUNTED),
    Run("items", POOL + " LOST=1"),
    Run("outcomes", ONCE + " LOST=1"),
    Run("confirmation", "RENEWALS=4", bounded="renewals are counted", model=CONFIRMATION),
]

# The rules, each in a configuration in which leaving it out is noticed.
LEFT_OUT = [
    Run("view rule", ONE_LIFE_1, "VIEW"),
    Run("seen", ONE_LIFE_1, "SEEN"),
    Run("seen starts at the primitive's own", TWO_LIVES, "FIRST_SEEN"),
    Run("the first record sees who holds", "LIMIT=2 CLAIMS=3 LIVES=2", "FIRST_RECORD", depth_first=True),
    Run("record before tell", ONE_LIFE_1, "RECORD"),
    Run("pending", ONE_LIFE_1, "PENDING"),
    Run("forget only what is over", ONE_LIFE_1, "FORGET"),
    Run("rv of an entry", ONE_LIFE_1, "ABSENT"),
    Run("resourceVersion of a record", ONE_LIFE_1, "RECORD_CAS"),
    Run("resourceVersion of a tell", TWO_LIVES, "TELL_CAS"),
    Run("resourceVersion of a mark", TWO_LIVES, "MARK_CAS"),
    Run("resourceVersion of an end", ONE_LIFE_1, "END_CAS"),
    Run("finality", ONE_LIFE_1, "FINAL WAITING"),
    Run("marks", TWO_LIVES, "MARKS"),
    Run("marks for all before the first grant", TWO_LIVES, "MARK_ALL"),
    Run("UID of a mark", TWO_LIVES, "MARK_UID"),
    Run("marks of the next life stay", TWO_LIVES, "MARK_LIVING"),
    Run("strictly newer", TWO_LIVES, "STRICTLY"),
    Run("tokens above the resourceVersion", "LIMIT=1 CLAIMS=2 LIVES=2 REVISIONS=8", "TOKEN_RV"),
    Run("the item is published from the record", POOL, "ITEM_RECORD"),
    Run("the item of a recorded grant is taken", POOL, "ITEM_PENDING"),
    Run("a holder with an outcome stays", ONCE, "OUTCOME_HOLDS", depth_first=True),
    Run("store before finish", ONCE, "FINISH_STORED", depth_first=True),
    Run("GET before finish", ONCE, "FINISH_LIVING", depth_first=True),
    Run("store before done already", ONCE, "SATISFIED_STORED", depth_first=True),
    Run("GET before done already", ONCE, "SATISFIED_LIVING", depth_first=True),
    Run("confirmation before the work", "RENEWALS=4", "CONFIRM", model=CONFIRMATION),
    Run("confirmation is remembered", "RENEWALS=4", "MEMORY", model=CONFIRMATION),
    Run("confirmation is not overlooked", "RENEWALS=4", "END_CAS", model=CONFIRMATION),
    Run("confirmation beside a client of 0.6.0", "RENEWALS=4", "SAME_RULES", model=CONFIRMATION),
]

# Why more than one configuration is needed, and why no rule goes without the others.
NOT_NOTICED = [
    Run("finality of the API server alone", ONE_LIFE_1, "FINAL", "the operator itself tells only who waits"),
    Run("finality of the operator alone", ONE_LIFE_1, "WAITING", "the API server refuses it"),
    Run("resourceVersion of a tell, one life", ONE_LIFE_2, "TELL_CAS", "an entry leaves `pending` only when its claim no longer waits", deep=True),
    Run("seen of the primitive, one life", ONE_LIFE_2, "FIRST_SEEN", "all claims are of this life", deep=True),
    Run("the first record, limit 1", TWO_LIVES, "FIRST_RECORD", "one holder leaves no room for a first record", deep=True),
]

LARGER = [
    Run("limit 2, made anew, renewals", "LIMIT=2 CLAIMS=2 LIVES=2 RENEWALS=1 LOST=1 CHANGES=1", deep=True),
    Run("items, three claims", "LIMIT=2 CLAIMS=3 ITEMS=1 LOST=1", deep=True),
    Run("three operators, limit 2", "LIMIT=2 CLAIMS=3 OPERATORS=3", deep=True),
    Run("three operators, made anew", "LIMIT=1 CLAIMS=2 LIVES=2 OPERATORS=3", deep=True),
    Run("made anew, each number for itself", "LIMIT=1 CLAIMS=2 LIVES=2 RENEWALS=1 PLAIN", deep=True),
]


def build(run, folder):
    subprocess.run(["spin", "-a", *run.flags, str(run.model)], cwd=folder, check=True)
    # Breadth first, what is found is the shortest way to it. These searches are shorter than an optimized build.
    search = ["-DBFS"] if run.breadth_first else []
    flags = ["-O1" if run.breadth_first else "-O2", "-w", "-DSAFETY", "-DNOREDUCE", f"-DMEMLIM={MEMORY_MB}", *search]
    subprocess.run(["gcc", *flags, "-o", "pan", "pan.c"], cwd=folder, check=True)


def trail_of(run, folder):
    shown = subprocess.run(["spin", "-T", "-k", run.model.name + ".trail", *run.flags, str(run.model)], cwd=folder, capture_output=True, text=True)
    lines = shown.stdout.splitlines()
    # The comment behind an assertion says what it means.
    source = run.model.read_text(encoding="utf-8").splitlines()
    places = [int(found.group(1)) for line in lines if (found := re.search(r":(\d+), Error: assertion violated", line))]
    failed = [source[place - 1].strip() for place in places]
    return [line for line in lines if STEP.match(line) or line.startswith("  and ")], failed


def number(pattern, text):
    found = re.search(pattern, text)
    return int(float(found.group(1))) if found else 0


@pytest.mark.timeout(0)  # it may run on idle time
@pytest.mark.parametrize("run", [pytest.param(run, id=run.name, marks=[pytest.mark.long] if run.deep else [])
                                 for run in INTACT + LEFT_OUT + NOT_NOTICED + LARGER])
def test_search(run, pytestconfig):
    with tempfile.TemporaryDirectory(prefix="konductor-model-") as folder:
        build(run, folder)
        text = subprocess.run(["./pan", "-m2000000", "-w22"], cwd=folder, check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout
        steps, failed = trail_of(run, folder) if number(r"errors: (\d+)", text) else ([], [])
    states, depth = number(r"([\d.e+]+) states, stored", text), number(r"depth reached (\d+)", text)
    print(f"      {' '.join(run.flags)}: {states} states, depth {depth}", *filter(None, (run.unnoticed, run.bounded)), sep="; ")
    if failed and (pytestconfig.option.only or not run.expects_error):
        print(*(f"      {line}" for line in [*steps, f"violated: {failed[0]}"]), sep="\n")
    if run.expects_error:
        assert failed, f"no error was found\n{text[-1500:]}"
    else:
        assert not failed, f"violated: {failed[0]}"
        assert "errors: 0" in text and "not completed" not in text and "max search depth too small" not in text, f"the search is not complete\n{text[-1500:]}"
