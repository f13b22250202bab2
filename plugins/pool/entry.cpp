#include "pool/decide.hpp"

#include <konductor/facts.hpp>
#include <konductor/plugin.hpp>

#include <string_view>

namespace konductor::pool {
namespace {

using namespace konductor::plugin;

constexpr std::int32_t wide = 1;  // the priority of a column that only -o wide shows
constexpr konductor_column columns[] = {
    column(KONDUCTOR_OF_PRIMITIVE, "ITEMS", "integer", ".status.size", "Number of items"),
    column(KONDUCTOR_OF_PRIMITIVE, "IN-USE", "integer", ".status.inUse", "Items that are held"),
    column(KONDUCTOR_OF_PRIMITIVE, "AVAILABLE", "integer", ".status.available", "Items that are free"),
    column(KONDUCTOR_OF_PRIMITIVE, "WAITING", "integer", ".status.waiting", "Claims that wait"),
    column(KONDUCTOR_OF_PRIMITIVE, "PHASE", "string", ".status.phase", "Ready, Paused or Blocked"),
    column(KONDUCTOR_OF_CLAIM, "POOL", "string", ".spec.pool", "Name of the Pool"),
    column(KONDUCTOR_OF_CLAIM, "COUNT", "integer", ".spec.count", "How many items it asks for"),
    column(KONDUCTOR_OF_CLAIM, "ITEM", "string", ".status.given", "The items that it got"),
    column(KONDUCTOR_OF_CLAIM, "PHASE", "string", ".status.phase", "Pending, Granted, or how it ended"),
    column(KONDUCTOR_OF_CLAIM, "HOLDER", "string", ".spec.holder", "Name of the holder"),
    column(KONDUCTOR_OF_CLAIM, "TOKEN", "integer", ".status.token", "Fencing token", wide),
    column(KONDUCTOR_OF_CLAIM, "PRIORITY", "integer", ".spec.priority", "Higher is served first", wide),
};

constexpr konductor_flag claim_flags[] = {
    integer_flag("count", "N", "Number of items to take, at most 16 (default 1)", "spec.count", 1, max_count)};
constexpr konductor_flag order_flag =
    string_flag("order", "ORDER",
                "First (default): give the first free item. Rotate: the next one after the last granted", "spec.order");
constexpr konductor_flag create_flags[] = {
    required(string_flag("item", "ITEM", "An item, such as gpu-0", "spec.items[]")), order_flag};
constexpr konductor_flag set_flags[] = {
    string_flag("item", "ITEM", "An item of the new list, which replaces all items", "spec.items[]"), order_flag};

constexpr konductor_command commands[] = {
    command(KONDUCTOR_ACQUIRE, "acquire", "Take an item, and keep it until it is released", claim_flags),
    command(KONDUCTOR_RUN, "run", "Hold an item while a command runs; it is in KONDUCTOR_ITEM", claim_flags),
    command(KONDUCTOR_HOLD, "hold", "Take an item, and hold it until kondctl is stopped", claim_flags),
    command(KONDUCTOR_RENEW, "renew", "Renew acquired items, so that they do not expire"),
    command(KONDUCTOR_RELEASE, "release", "Release acquired items"),
    command(KONDUCTOR_SHOW, "status", "Show a pool, who has which item, and its waiting claims"),
    command(KONDUCTOR_LIST, "list", "List pools"),
    command(KONDUCTOR_CREATE, "create", "Create a pool", create_flags),
    command(KONDUCTOR_SET, "set", "Change a pool, such as its items", set_flags),
    command(KONDUCTOR_DELETE, "delete", "Delete a pool"),
};
constexpr auto command_list = pointers(commands);

constexpr std::string_view spec_schema = R"json({
  "required": ["items"],
  "properties": {
    "items": {"type": "array", "maxItems": 1000, "x-kubernetes-list-type": "set",
      "description": "items lists the names that the Pool hands out, such as test accounts. It can have at most 1000 names, without duplicates. An empty list pauses the Pool. If you remove an item, its current holder keeps it, and no workload gets it afterwards.",
      "items": {"type": "string", "maxLength": 127,
        "x-kubernetes-validations": [{
          "rule": "self.matches('^[!-~]+$') && !self.contains(',')",
          "message": "an item has 1 to 127 printable ASCII characters, without a comma or a space, such as gpu-0; name each item by itself"}],
        "description": "One item. It has 1 to 127 printable ASCII characters, without a comma or a space. Do not put a secret into an item."}},
    "order": {"type": "string", "enum": ["First", "Rotate"],
      "description": "order says which free item a claim gets. With First, the claim gets the first free item of the list. With Rotate, the Pool hands out its items in round-robin order, so that a retry is likely to get a different item. Default: First."}}})json";

constexpr std::string_view status_schema = R"({
  "properties": {
    "phase": {"type": "string", "description": "phase is Ready, Paused or Blocked. The Pool is Paused if it has no items, and Blocked while the operator does not know which item one of the holders has."},
    "size": {"type": "integer", "format": "int64", "description": "size is how many items the Pool has."},
    "inUse": {"type": "integer", "format": "int64", "description": "inUse is how many items are held. It includes items that were removed from the spec."},
    "available": {"type": "integer", "format": "int64", "description": "available is how many items are free. It is 0 while the Pool is Blocked."},
    "waiting": {"type": "integer", "format": "int64", "description": "waiting is how many PoolClaims wait."}}})";

constexpr konductor_facts stated_facts =
    described_by<describe>(/*phases=*/"Ready Paused Blocked", /*value_word=*/"count");
constexpr konductor_extension extensions[] = {extension(stated_facts)};

constexpr konductor_kind pool =
    Kind(KONDUCTOR_MODE_GRANTED)
        .primitive(
            names("Pool", "pools", "pool"),
            "A Pool gives each workload its own item of a list, such as a device or a test account, and says which.")
        .claim(names("PoolClaim", "poolclaims", "poolclaim"),
               "A PoolClaim asks for items of a Pool, in the name of one workload, and holds them once it is granted.")
        .primitive_field("pool")
        .units_field("count")
        .gives("item")
        .traits(KONDUCTOR_COUNTS_FAILURES)
        .sees(KONDUCTOR_SEES_FIRST_OF_EACH)
        .spec(spec_schema)
        .status(status_schema)
        .columns(columns)
        .commands(command_list)
        .extensions(extensions)
        .decided_by<decide>();

}  // namespace
}  // namespace konductor::pool

KONDUCTOR_PLUGIN("pool", "0.7.0", 7, &konductor::pool::pool);  // 7: the oldest ABI minor it runs on
