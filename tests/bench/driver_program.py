"""The driver (Go, client-go)."""
import pathlib
import sys

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "cluster"))
from go_program import go_program


def driver():
    """The path of the program, which is built first if need be."""
    return go_program(HERE / "driver")
