#include "runtime/operations/backup/storage/watched_storage.hpp"

namespace mainstay::backup {

namespace {

class WatchedStorage final : public Storage {
 public:
  WatchedStorage(std::unique_ptr<Storage> storage,
                 std::shared_ptr<std::atomic<std::uint64_t>> steps)
      : storage_{std::move(storage)}, steps_{std::move(steps)} {}

  std::string text() const override { return storage_->text(); }
  Result<void> make() override {
    const Call call{*steps_};
    return storage_->make();
  }
  Result<std::vector<StorageEntry>> list(const std::string& folder) override {
    const Call call{*steps_};
    return storage_->list(folder);
  }
  Result<std::string> get(const std::string& name, std::size_t bytes_max) override {
    const Call call{*steps_};
    return storage_->get(name, bytes_max);
  }
  Result<void> put(const std::string& name, std::string_view content) override {
    const Call call{*steps_};
    return storage_->put(name, content);
  }
  Result<bool> has_size(const std::string& name, std::size_t bytes) override {
    const Call call{*steps_};
    return storage_->has_size(name, bytes);
  }
  Result<void> remove(const std::string& name) override {
    const Call call{*steps_};
    return storage_->remove(name);
  }

 private:
  // Increments the counter when a call begins and again when it ends.
  struct Call {
    explicit Call(std::atomic<std::uint64_t>& counter) : steps{counter} { ++steps; }
    ~Call() { ++steps; }
    Call(const Call&) = delete;
    Call& operator=(const Call&) = delete;

    std::atomic<std::uint64_t>& steps;
  };

  const std::unique_ptr<Storage> storage_;
  const std::shared_ptr<std::atomic<std::uint64_t>> steps_;
};

}  // namespace

CallWatch::Wrap CallWatch::wrapper() const {
  return [steps = steps_](std::unique_ptr<Storage> storage) -> std::unique_ptr<Storage> {
    return std::make_unique<WatchedStorage>(std::move(storage), steps);
  };
}

Millis CallWatch::waiting(MonotonicTime now) {
  const std::uint64_t steps = *steps_;
  // A counter value that differs from the last check means that a call began or ended since then.
  if (std::exchange(seen_, steps) != steps) seen_since_ = now;
  return steps % 2 == 0 ? Millis{} : std::chrono::floor<Millis>(now - seen_since_);
}

}  // namespace mainstay::backup
