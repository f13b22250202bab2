"""The files of an archive, and a tar of them that has the same bytes wherever it is made."""

import io
import subprocess
import tarfile
from collections.abc import Iterator
from pathlib import Path

TIME = 0  # of all files


class Tree:
    """The files by their names in it: str (a link's target), bytes, the Path of a file, or None for a directory."""

    def __init__(self) -> None:
        self.files: dict[str, str | bytes | Path | None] = {}
        self.modes: dict[str, int] = {}

    def add(self, name: str, content: str | bytes | Path | None, mode: int = 0o644) -> None:
        self.files[name.strip("/")] = content
        self.modes[name.strip("/")] = mode

    def folder(self, name: str, mode: int = 0o755) -> None:
        self.add(name, None, mode)

    def size(self) -> int:
        """Of all files, in bytes."""
        return sum(len(c) if isinstance(c, bytes) else c.stat().st_size for c in self.files.values() if isinstance(c, (bytes, Path)))

    def tar(self) -> bytes:
        buffer = io.BytesIO()
        with tarfile.open(fileobj=buffer, mode="w", format=tarfile.GNU_FORMAT) as archive:
            for name in sorted({*self.files, *self.parents()}):
                self.write(archive, name)
        return buffer.getvalue()

    def unpack(self, folder: Path) -> None:
        """Writes the files below a new directory, with the modes that they have in the tar."""
        folder.mkdir(parents=True)
        subprocess.run(["tar", "--extract", "--same-permissions", "--directory", folder], input=self.tar(), check=True)

    def parents(self) -> Iterator[str]:
        for name in self.files:
            yield from (str(parent) for parent in Path(name).parents if str(parent) != ".")

    def write(self, archive: tarfile.TarFile, name: str) -> None:
        entry = tarfile.TarInfo(name)
        entry.mtime = TIME
        entry.mode = self.modes.get(name, 0o755)
        content = self.files.get(name)
        if content is None:
            entry.type = tarfile.DIRTYPE
            archive.addfile(entry)
        elif isinstance(content, str):
            entry.type = tarfile.SYMTYPE
            entry.linkname = content
            entry.mode = 0o777
            archive.addfile(entry)
        else:
            data = content if isinstance(content, bytes) else content.read_bytes()
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))
