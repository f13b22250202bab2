# kondctl_claim (dialogue/, claim/, acquire/, wait/) is the pure part, which simulation links too; kondctl_terminal
# (commands/, tables/) is what people type and see, kondctl_verify checks a plugin, and kondctl_views (why/graph/, why/views/)
# says who waits for whom, all also pure. kondctl_os has the processes and the terminal; kondctl adds the network.
konductor_library(kondctl_claim
  SOURCES
    acquire/claim_context.cpp
    acquire/claim_machine.cpp
    acquire/claim_words.cpp
    acquire/grant_wait.cpp
    acquire/held_claim.cpp
    acquire/hold_machine.cpp
    acquire/joint_grant.cpp
    acquire/joint_machine.cpp
    acquire/lifetime_words.cpp
    acquire/place_in_line.cpp
    acquire/renewals.cpp
    acquire/run_machine.cpp
    acquire/serve_lines.cpp
    acquire/standby.cpp
    acquire/stdio_lines.cpp
    acquire/stdio_machine.cpp
    acquire/waiting_claim.cpp
    acquire/withdrawal.cpp
    claim/claim_codec.cpp
    claim/claim_host.cpp
    claim/claim_name.cpp
    claim/claim_owner.cpp
    claim/claim_search.cpp
    claim/enclosing.cpp
    claim/establishing.cpp
    claim/holder_names.cpp
    claim/orphans.cpp
    claim/same_holder.cpp
    claim/succession.cpp
    dialogue/absence.cpp
    dialogue/advice.cpp
    dialogue/exit_codes.cpp
    dialogue/outage.cpp
    dialogue/progress.cpp
    dialogue/request_slot.cpp
    dialogue/retry_delay.cpp
    dialogue/role_binding.cpp
    dialogue/shared_watch.cpp
    dialogue/turn_queue.cpp
    dialogue/watch_turn.cpp
    wait/awaited_primitive.cpp
    wait/evaluation_machine.cpp
    wait/joined_claim.cpp
    wait/namespace_check.cpp
    wait/primitive_watch.cpp
    wait/remote_join_machine.cpp
    wait/wait_machine.cpp
    wait/wait_words.cpp
  HEADERS
    acquire/claim_context.hpp
    acquire/claim_machine.hpp
    acquire/claim_words.hpp
    acquire/grant_wait.hpp
    acquire/held_claim.hpp
    acquire/hold_machine.hpp
    acquire/joint_grant.hpp
    acquire/joint_machine.hpp
    acquire/lifetime_words.hpp
    acquire/place_in_line.hpp
    acquire/renewals.hpp
    acquire/run_machine.hpp
    acquire/serve_lines.hpp
    acquire/standby.hpp
    acquire/stdio_lines.hpp
    acquire/stdio_machine.hpp
    acquire/waiting_claim.hpp
    acquire/withdrawal.hpp
    claim/claim_codec.hpp
    claim/claim_host.hpp
    claim/claim_name.hpp
    claim/claim_owner.hpp
    claim/claim_search.hpp
    claim/claim_snapshot.hpp
    claim/enclosing.hpp
    claim/establishing.hpp
    claim/holder_names.hpp
    claim/orphans.hpp
    claim/same_holder.hpp
    claim/succession.hpp
    dialogue/absence.hpp
    dialogue/advice.hpp
    dialogue/deadlines.hpp
    dialogue/dialogue.hpp
    dialogue/dialogue_state.hpp
    dialogue/exit_codes.hpp
    dialogue/outage.hpp
    dialogue/progress.hpp
    dialogue/request_slot.hpp
    dialogue/retry_delay.hpp
    dialogue/role_binding.hpp
    dialogue/shared_watch.hpp
    dialogue/turn_queue.hpp
    dialogue/watch_turn.hpp
    wait/awaited_primitive.hpp
    wait/evaluation_machine.hpp
    wait/joined_claim.hpp
    wait/namespace_check.hpp
    wait/primitive_watch.hpp
    wait/remote_join_machine.hpp
    wait/wait_machine.hpp
    wait/wait_words.hpp
  LINK konductor::core_decision konductor::core_observe
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY kube_values)

konductor_library(kondctl_terminal
  SOURCES
    commands/check_flags.cpp
    commands/command_description.cpp
    commands/command_flags.cpp
    commands/command_line.cpp
    commands/command_tree.cpp
    commands/completion.cpp
    commands/completion_script.cpp
    commands/example.cpp
    commands/flag_value.cpp
    commands/help_page.cpp
    commands/kind_words.cpp
    commands/man_page.cpp
    commands/missing_kinds.cpp
    commands/object_name.cpp
    commands/retry_after.cpp
    commands/served_commands.cpp
    commands/stdio_flags.cpp
    commands/suggestion.cpp
    commands/typed_names.cpp
    commands/typed_rate.cpp
    commands/typed_words.cpp
    commands/unknown_word.cpp
    commands/view_flags.cpp
    commands/with_flag.cpp
    edits/field_schema.cpp
    edits/primitive_edit.cpp
    edits/value_reset.cpp
    tables/claim_order.cpp
    tables/claim_tables.cpp
    tables/colour.cpp
    tables/primitive_tables.cpp
    tables/status_lists.cpp
    tables/table.cpp
    tables/version_table.cpp
  HEADERS
    commands/check_flags.hpp
    commands/command_description.hpp
    commands/command_line.hpp
    commands/command_tree.hpp
    commands/command_tree_impl.hpp
    commands/completion.hpp
    commands/example.hpp
    commands/flag_value.hpp
    commands/help_page.hpp
    commands/man_page.hpp
    commands/missing_kinds.hpp
    commands/object_name.hpp
    commands/options.hpp
    commands/retry_after.hpp
    commands/served_commands.hpp
    commands/stdio_flags.hpp
    commands/suggestion.hpp
    commands/typed_names.hpp
    commands/typed_rate.hpp
    commands/typed_words.hpp
    commands/unknown_word.hpp
    commands/view_flags.hpp
    commands/with_flag.hpp
    edits/field_schema.hpp
    edits/primitive_edit.hpp
    edits/value_reset.hpp
    tables/claim_order.hpp
    tables/claim_tables.hpp
    tables/colour.hpp
    tables/primitive_tables.hpp
    tables/status_lists.hpp
    tables/table.hpp
    tables/version_table.hpp
  LINK konductor::kondctl_claim
  LINK_PRIVATE CLI11::CLI11 nlohmann_json::nlohmann_json
  PRECOMPILED_BY core_manifests)

konductor_library(kondctl_verify
  SOURCES
    verify/decisions.cpp
    verify/schema.cpp
    verify/tables.cpp
    verify/world.cpp
  HEADERS
    verify/decisions.hpp
    verify/schema.hpp
    verify/tables.hpp
    verify/world.hpp
  LINK konductor::kondctl_terminal konductor::core_loader
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY core_manifests)

# The dashboard's files become pairs of a name and a content.
file(GLOB dashboard_files CONFIGURE_DEPENDS why/dashboard/*.html why/dashboard/*.css why/dashboard/*.js why/dashboard/*.svg)
set(embedded_dashboard ${CMAKE_CURRENT_BINARY_DIR}/embedded/dashboard_files.inc)
add_custom_command(OUTPUT ${embedded_dashboard}
  COMMAND ${CMAKE_COMMAND} -D "FILES=${dashboard_files}" -D OUTPUT=${embedded_dashboard} -P ${CMAKE_CURRENT_SOURCE_DIR}/why/embed.cmake
  DEPENDS ${dashboard_files} why/embed.cmake
  VERBATIM)

konductor_library(kondctl_views
  SOURCES
    why/advice/circles.cpp
    why/advice/findings.cpp
    why/advice/prospects.cpp
    why/advice/queue_cures.cpp
    why/advice/root_causes.cpp
    why/advice/trial.cpp
    why/graph/build.cpp
    why/graph/absence.cpp
    why/graph/cause.cpp
    why/graph/claim_links.cpp
    why/graph/deadlock.cpp
    why/graph/facts.cpp
    why/graph/gated_pods.cpp
    why/graph/graph.cpp
    why/graph/inventory.cpp
    why/graph/leadership.cpp
    why/graph/lookup.cpp
    why/graph/need_links.cpp
    why/graph/owner_links.cpp
    why/graph/pod_facts.cpp
    why/graph/primitive_node.cpp
    why/graph/refused_starts.cpp
    why/graph/rollouts.cpp
    why/graph/snapshot.cpp
    why/graph/source.cpp
    why/graph/wait_links.cpp
    why/graph/wording.cpp
    why/graph/work_signs.cpp
    why/graph/worker_node.cpp
    why/views/feed.cpp
    why/views/keys.cpp
    why/views/site.cpp
    why/views/top_frame.cpp
    why/views/top_state.cpp
    why/views/waiting_list.cpp
    why/views/why_answer.cpp
    ${embedded_dashboard}
  HEADERS
    why/advice/circles.hpp
    why/advice/findings.hpp
    why/advice/prospects.hpp
    why/advice/queue_cures.hpp
    why/advice/root_causes.hpp
    why/advice/trial.hpp
    why/graph/build.hpp
    why/graph/absence.hpp
    why/graph/cause.hpp
    why/graph/claim_links.hpp
    why/graph/deadlock.hpp
    why/graph/facts.hpp
    why/graph/gated_pods.hpp
    why/graph/graph.hpp
    why/graph/inventory.hpp
    why/graph/leadership.hpp
    why/graph/lookup.hpp
    why/graph/need_links.hpp
    why/graph/owner_links.hpp
    why/graph/pod_facts.hpp
    why/graph/primitive_node.hpp
    why/graph/refused_starts.hpp
    why/graph/rollouts.hpp
    why/graph/snapshot.hpp
    why/graph/source.hpp
    why/graph/wait_links.hpp
    why/graph/wording.hpp
    why/graph/work_signs.hpp
    why/graph/worker_node.hpp
    why/views/feed.hpp
    why/views/keys.hpp
    why/views/picture.hpp
    why/views/site.hpp
    why/views/top_frame.hpp
    why/views/top_state.hpp
    why/views/waiting_list.hpp
    why/views/why_answer.hpp
  LINK konductor::kondctl_terminal konductor::core_manifests konductor::jobs_claims
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY core_manifests)
target_include_directories(konductor_kondctl_views PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/embedded)

konductor_library(kondctl_check
  SOURCES
    check/controllers.cpp
    check/evidence.cpp
    check/installed.cpp
    check/judge.cpp
    check/permissions.cpp
    check/report.cpp
  HEADERS
    check/controllers.hpp
    check/evidence.hpp
    check/installed.hpp
    check/judge.hpp
    check/permissions.hpp
    check/report.hpp
  LINK konductor::kondctl_views konductor::jobs_manifests
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY core_manifests)

konductor_library(kondctl_history
  SOURCES
    history/answer.cpp
    history/collector.cpp
    history/coverage.cpp
    history/line_scanner.cpp
    history/log_reader.cpp
    history/query.cpp
  HEADERS
    history/answer.hpp
    history/collector.hpp
    history/coverage.hpp
    history/line_scanner.hpp
    history/log_reader.hpp
    history/query.hpp
  LINK konductor::kondctl_terminal konductor::core_history
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY core_manifests)

konductor_library(kondctl_os
  SOURCES
    os/command_group.cpp
    os/file.cpp
    os/full_screen.cpp
    os/group_guard.cpp
    os/input_file.cpp
    os/name_lock.cpp
    os/parent_link.cpp
    os/secret.cpp
    os/signals.cpp
    os/stray_processes.cpp
  HEADERS
    os/command_group.hpp
    os/file.hpp
    os/full_screen.hpp
    os/group_guard.hpp
    os/input_file.hpp
    os/name_lock.hpp
    os/parent_link.hpp
    os/secret.hpp
    os/signals.hpp
    os/stray_processes.hpp
  LINK konductor::kube_os
  PRECOMPILED_BY kube_os)

konductor_library(kondctl
  SOURCES
    app.cpp
    client/cluster_kinds.cpp
    client/console.cpp
    client/dialogue_driver.cpp
    client/elections.cpp
    client/evaluation_run.cpp
    client/identity.cpp
    client/missing_role.cpp
    client/operator_logs.cpp
    client/orphan_sweeper.cpp
    client/session.cpp
    client/watch_stream.cpp
    client/watches.cpp
    commands/explanation.cpp
    holding/circle_look.cpp
    holding/claim_lock.cpp
    holding/command_run.cpp
    holding/hold_run.cpp
    holding/joint_tenure.cpp
    holding/reentry.cpp
    holding/stdio_run.cpp
    holding/tenure.cpp
    serve/call.cpp
    serve/claim_call.cpp
    serve/parent_guard.cpp
    serve/request_queue.cpp
    serve/server.cpp
    serve/wait_call.cpp
    serve/watch_hub.cpp
    verbs/acquire.cpp
    verbs/advise.cpp
    verbs/check.cpp
    verbs/common.cpp
    verbs/completing.cpp
    verbs/dashboard.cpp
    verbs/deletion_warning.cpp
    verbs/edit.cpp
    verbs/evaluate.cpp
    verbs/evaluation.cpp
    verbs/follow_lists.cpp
    verbs/follow_object.cpp
    verbs/following.cpp
    verbs/hand_over.cpp
    verbs/history.cpp
    verbs/hold.cpp
    verbs/join.cpp
    verbs/list.cpp
    verbs/manual.cpp
    verbs/other_claims.cpp
    verbs/plugin_list.cpp
    verbs/plugin_verify.cpp
    verbs/release.cpp
    verbs/renew.cpp
    verbs/run.cpp
    verbs/show.cpp
    verbs/showing.cpp
    verbs/surveying.cpp
    verbs/top.cpp
    verbs/version.cpp
    verbs/wait.cpp
    verbs/waiting.cpp
    verbs/why.cpp
    why/survey.cpp
  HEADERS
    app.hpp
    client/cluster_kinds.hpp
    client/console.hpp
    client/dialogue_driver.hpp
    client/elections.hpp
    client/evaluation_run.hpp
    client/identity.hpp
    client/missing_role.hpp
    client/plugin_warnings.hpp
    client/operator_logs.hpp
    client/orphan_sweeper.hpp
    client/session.hpp
    client/watch_stream.hpp
    client/watches.hpp
    commands/explanation.hpp
    holding/circle_look.hpp
    holding/claim_lock.hpp
    holding/command_run.hpp
    holding/hold_run.hpp
    holding/joint_tenure.hpp
    holding/reentry.hpp
    holding/stdio_run.hpp
    holding/tenure.hpp
    serve/call.hpp
    serve/parent_guard.hpp
    serve/request_queue.hpp
    serve/server.hpp
    serve/watch_hub.hpp
    verbs/actions.hpp
    verbs/check.hpp
    verbs/deletion_warning.hpp
    verbs/evaluation.hpp
    verbs/follow.hpp
    verbs/following.hpp
    verbs/history.hpp
    verbs/other_claims.hpp
    verbs/plugin_verify.hpp
    verbs/showing.hpp
    verbs/surveying.hpp
    verbs/waiting.hpp
    why/survey.hpp
  LINK konductor::kondctl_check konductor::kondctl_history konductor::kondctl_verify konductor::kondctl_os konductor::core_watches
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY kube_os)
konductor_unity_batches(konductor_kondctl 16) # coroutines take the compiler more memory
target_compile_definitions(konductor_kondctl PRIVATE KONDCTL_VERSION="${PROJECT_VERSION}")

add_executable(kondctl main.cpp)
target_link_libraries(kondctl PRIVATE konductor::kondctl konductor_warnings)
