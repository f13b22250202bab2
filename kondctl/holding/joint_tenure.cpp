#include "kondctl/holding/joint_tenure.hpp"

#include "kondctl/acquire/claim_words.hpp"
#include "kondctl/acquire/run_machine.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/post.hpp>

#include <utility>

namespace konductor::kondctl {

JointTenure::JointTenure(Session& session, std::vector<Part> parts, Hooks hooks)
    : session_(session), parts_(std::move(parts)), hooks_(std::move(hooks)) {}

int JointTenure::run() {
  session_.io.restart();
  ask_next();
  session_.io.run();
  session_.client->close();
  return code_.value_or(static_cast<int>(ExitCode::failed));
}

void JointTenure::turn() {
  for (std::size_t i = 0; i < tenures_.size() && !code_; ++i) tenures_[i].turn();
}

void JointTenure::signal(Signal signal) {
  if (is_asking_) return tenures_.back().signal(signal);
  if (failure_ && signal == Signal::interrupt) return end(*failure_);  // Ctrl-C does not wait for the releases
  give_up(static_cast<int>(signal == Signal::interrupt ? ExitCode::interrupted : ExitCode::terminated));
}

void JointTenure::release(MonoTime until, bool succeeded) {
  for (std::size_t i = 0; i < granted_.size(); ++i) tenures_[i].release(until, succeeded);
  soon([this] { turn(); });
}

void JointTenure::end(int code) {
  code_ = code;
  session_.io.stop();
}

std::string JointTenure::because(const std::string& sentence) const {
  for (const Tenure& tenure : tenures_)
    if (std::string words = tenure.because(sentence); !words.empty()) return words;
  return {};
}

void JointTenure::ask_next() {
  const std::size_t index = tenures_.size();
  Part& part = parts_[index];
  for (const GrantedClaim& earlier : granted_) part.wish.enclosing.push_back(earlier.grant.uid);
  // A claim that stayed in line could be granted while its Pod does not hold the earlier ones.
  part.settings.stays_in_line = parts_.size() == 1;
  const MonoTime started = index == 0 ? session_.ready() : kube::mono_now();
  part.settings.waited = started - session_.ready();
  is_asking_ = true;
  tenures_.emplace_back(session_, part.wish, hooks_of(index)).start(part.settings, started, [this](int code) {
    is_asking_ = false;
    if (!failure_) failure_ = code;
    wind_up();
  });
}

Tenure::Hooks JointTenure::hooks_of(std::size_t index) {
  return {.granted = [this](const ClaimOutcome::Grant& grant) { on_grant(grant); },
          .renewed =
              [this, index](MonoTime lost_at) {
                granted_[index].grant.lost_at = std::max(granted_[index].grant.lost_at, lost_at);
                if (is_whole_) hooks_.renewed(joint_term(granted_).lost_at);
              },
          .lost = [this, index](const Loss& loss) { on_loss(index, loss); },
          .released = [this](const std::string& problem) { on_release(problem); },
          .look = [this] { return is_whole_ ? hooks_.look() : std::nullopt; }};
}

void JointTenure::on_grant(const ClaimOutcome::Grant& grant) {
  is_asking_ = false;
  granted_.push_back({tenures_.back().wish(), grant});
  if (failure_) return wind_up();
  is_whole_ = granted_.size() == parts_.size();
  if (is_whole_) return hooks_.granted(joint_term(granted_));
  soon([this] {
    if (!failure_) ask_next();
  });
}

void JointTenure::on_loss(std::size_t index, Loss loss) {
  if (parts_.size() > 1) loss.why = subject_of(granted_[index].wish) + ": " + loss.why;
  if (is_whole_) return hooks_.lost(loss);
  if (failure_) return;
  session_.console.error("the command was not started, because a claim was lost during the wait for another: " +
                         loss.why);
  give_up(static_cast<int>(ExitCode::lost));
}

void JointTenure::on_release(const std::string& problem) {
  if (!problem.empty()) problems_ += (problems_.empty() ? "" : "; ") + problem;
  if (++released_ < granted_.size()) return;
  if (is_whole_) return hooks_.released(problems_);
  if (!problems_.empty()) session_.console.note(problems_);
  end(*failure_);
}

/// The claim that waits goes first, so that it is never held without the earlier ones.
void JointTenure::give_up(int code) {
  if (failure_) return;
  failure_ = code;
  if (!is_asking_) return wind_up();
  soon([this] {
    if (is_asking_) tenures_.back().signal(Signal::terminate);
  });
}

void JointTenure::wind_up() {
  if (granted_.empty()) return end(*failure_);
  release(kube::mono_now() + RunSettings{}.release_time, false);
}

/// A machine must not be resumed from its own hook.
void JointTenure::soon(std::function<void()> work) {
  boost::asio::post(session_.io, std::move(work));
}

}  // namespace konductor::kondctl
