#include "runtime/backup/places/watched_place.hpp"

namespace mainstay::backup {

namespace {

class WatchedPlace final : public Place {
 public:
  WatchedPlace(std::unique_ptr<Place> place, std::shared_ptr<std::atomic<std::uint64_t>> steps)
      : place_{std::move(place)}, steps_{std::move(steps)} {}

  std::string text() const override { return place_->text(); }
  Result<void> make() override {
    const Call call{*steps_};
    return place_->make();
  }
  Result<std::vector<PlacedFile>> list(const std::string& folder) override {
    const Call call{*steps_};
    return place_->list(folder);
  }
  Result<std::string> get(const std::string& name, std::size_t bytes_max) override {
    const Call call{*steps_};
    return place_->get(name, bytes_max);
  }
  Result<void> put(const std::string& name, std::string_view content) override {
    const Call call{*steps_};
    return place_->put(name, content);
  }
  Result<bool> has_size(const std::string& name, std::size_t bytes) override {
    const Call call{*steps_};
    return place_->has_size(name, bytes);
  }
  Result<void> remove(const std::string& name) override {
    const Call call{*steps_};
    return place_->remove(name);
  }

 private:
  struct Call {
    explicit Call(std::atomic<std::uint64_t>& counter) : steps{counter} { ++steps; }
    ~Call() { ++steps; }
    Call(const Call&) = delete;
    Call& operator=(const Call&) = delete;

    std::atomic<std::uint64_t>& steps;
  };

  const std::unique_ptr<Place> place_;
  const std::shared_ptr<std::atomic<std::uint64_t>> steps_;
};

}  // namespace

CallWatch::Wrap CallWatch::wrapper() const {
  return [steps = steps_](std::unique_ptr<Place> place) -> std::unique_ptr<Place> {
    return std::make_unique<WatchedPlace>(std::move(place), steps);
  };
}

Millis CallWatch::waiting(MonotonicTime now) {
  const std::uint64_t steps = *steps_;
  if (std::exchange(seen_, steps) != steps) seen_since_ = now;
  return steps % 2 == 0 ? Millis{} : std::chrono::floor<Millis>(now - seen_since_);
}

}  // namespace mainstay::backup
