#include "kondctl/protocol/hold/leftover_roles.hpp"

namespace konductor::kondctl {
namespace {

PipeId input_of(const WorkProcess& process) {
  return process.pipes ? process.pipes->input : 0;
}

void add_written_pipes(const WorkProcess& process, std::set<PipeId>& pipes) {
  if (process.pipes) pipes.insert_range(process.pipes->written);
}

/// Tests case 1 of the header for a process that reads a pipe. A named pipe as its input does not count.
/// `inputs` are the pipes that leftovers read. Output and errors must be different pipes: in
/// `{ dump > >(upload); } 2>&1 | head -1`, the upload has one pipe for both, and no leftover reads that pipe either.
bool was_given_three_pipes(const ProcessPipes& pipes, const std::set<PipeId>& inputs) {
  const auto is_unread = [&inputs](PipeId pipe) { return pipe != 0 && !inputs.contains(pipe); };
  return !pipes.is_input_named && pipes.output != pipes.errors && is_unread(pipes.output) && is_unread(pipes.errors);
}

/// Returns whether the child writes the pipe that its parent reads.
/// Such a child is not awaited with its parent: in `while read ...; done < <(tail -f log)`, neither would ever exit.
bool feeds(const WorkProcess& child, const WorkProcess& parent) {
  return child.pipes && child.pipes->output != 0 && child.pipes->output == input_of(parent);
}

}  // namespace

/// `run` must not wait for a process whose input never ends. Such a process becomes a survivor, and then keeps the
/// pipes that it writes open too, so the roles depend on each other. The function therefore assigns all roles in
/// rounds, until a round finds no further endless pipe.
///
/// Invariants:
/// 1. `endless` has only pipes that a daemon or a survivor has open for writing. The set only grows, and the number of
///    pipes is finite, so the loop terminates.
/// 2. A parent gets its role before its children, because the listing has parents first. So a child can inherit the
///    role in the same round.
/// 3. The returned roles come from a round in which `endless` did not change. So the order of the listing cannot hide
///    an endless pipe from the process that reads it.
///
/// Example: a daemon writes pipe 1. The listing has these leftovers, none of which is the parent of another.
///
///   pid  reads                            writes  round 1   round 2
///   20   pipe 2                           a file  reader    survivor
///   21   pipe 1                           pipe 2  survivor  survivor
///   22   pipe 3, whose writer has exited  a file  reader    reader
///   23   no pipe                          a file  stray     stray
///
/// Round 1 finds that pipe 2 is endless only after it has visited process 20. Round 2 finds no further pipe.
RolesByPid LeftoverRoles::assign(const CommandProcesses& listed) {
  std::map<int, const WorkProcess*> by_pid;
  std::set<PipeId> inputs;
  for (const WorkProcess& process : listed.work) {
    by_pid[process.pid] = &process;
    inputs.insert(input_of(process));
  }
  std::set<PipeId> endless;  // pipes with a writer that continues without the claim
  for (const WorkProcess& process : listed.daemons) add_written_pipes(process, endless);
  for (const WorkProcess& process : listed.survivors) add_written_pipes(process, endless);

  while (true) {
    const std::size_t known_pipes = endless.size();
    RolesByPid roles;
    for (const WorkProcess& process : listed.work) {
      if (const PipeId input = input_of(process); input != 0) {
        const bool may_never_exit = endless.contains(input) || was_given_three_pipes(*process.pipes, inputs);
        by_pipes_[process.pid] = may_never_exit ? LeftoverRole::survivor : LeftoverRole::reader;
      }
      const WorkProcess* const parent = roles.contains(process.parent) ? by_pid.at(process.parent) : nullptr;
      const LeftoverRole role = role_of(process, parent, roles);
      roles[process.pid] = role;
      if (role == LeftoverRole::survivor) add_written_pipes(process, endless);
    }
    if (endless.size() == known_pipes) return roles;
  }
}

// The first rule that applies decides. `parent` is null unless the parent is a leftover too.
LeftoverRole LeftoverRoles::role_of(const WorkProcess& process, const WorkProcess* parent,
                                    const RolesByPid& roles) const {
  if (const auto fixed = fixed_.find(process.pid); fixed != fixed_.end()) return fixed->second;
  if (parent != nullptr) {
    const LeftoverRole inherited = roles.at(parent->pid);
    if (inherited == LeftoverRole::survivor) return inherited;
    if (inherited != LeftoverRole::stray && !feeds(process, *parent)) return inherited;
  }
  // Foreground work of a command that was told to stop must not continue without the claim.
  const bool was_interrupted = interrupted_.contains(process.pid);
  if (was_interrupted && process.session != 0) return LeftoverRole::stray;  // a step is stopped with the command
  if (const auto known = by_pipes_.find(process.pid); known != by_pipes_.end()) {
    if (was_interrupted && known->second == LeftoverRole::survivor) return LeftoverRole::stray;
    return known->second;
  }
  // A process whose descriptors were not read yet may be a reader.
  return process.pipes ? LeftoverRole::stray : LeftoverRole::reader;
}

void LeftoverRoles::on_command_stopped(const WorkProcesses& work) {
  // An orphan in kondctl's session is in the background, and so are its descendants. A build server is an example.
  for (const WorkProcess& process : work) {
    const bool is_first_process = process.is_in_command_group && process.pid == process.group;
    if (is_first_process || process.session != 0 || interrupted_.contains(process.parent))
      interrupted_.insert(process.pid);
  }
}

}  // namespace konductor::kondctl
