"""The objects in which the operator stores the history."""
import base64
import gzip


def history_chunk(series: str, number: int, lines: str = "", count: int = 0) -> dict:
    return {"apiVersion": "sync.konductor.io/v1", "kind": "HistoryChunk",
            "metadata": {"name": f"{series}-{number:06}", "labels": {"sync.konductor.io/history-series": series},
                         "annotations": {"sync.konductor.io/history-count": str(count)}},
            "spec": {"lines": base64.b64encode(gzip.compress(lines.encode())).decode()}}


def lines_of(chunk: dict) -> str:
    return gzip.decompress(base64.b64decode(chunk["spec"]["lines"])).decode()
