"""Reads the conditions of an object, and checks that the API server refuses a request."""


def condition(world, ns, plural, name, kind):
    conditions = world.api.get(ns, plural, name).get("status", {}).get("conditions", [])
    return next((one for one in conditions if one["type"] == kind), None)


def refused(answer, words, what=""):
    status, body = answer
    assert status in (403, 422), f"{what}: {status} {body.get('message', body)}"
    assert words in body["message"], f"{what}: {body['message']}"


def ready(primitive):
    """The condition Ready."""
    conditions = {c["type"]: c for c in primitive.get("status", {}).get("conditions", [])}
    return conditions.get("Ready", {"status": "", "reason": ""})
