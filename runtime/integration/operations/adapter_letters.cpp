#include "runtime/integration/operations/adapter_letters.hpp"

#include <memory>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/letters/letter_counter.hpp"

namespace mainstay::integration {

events::AdapterLetters adapter_letters() {
  const auto counter = std::make_shared<LetterCounter>();
  return {hub::letters, [counter](const record::StateReader& view, const std::string& adapter) {
            const LetterCounter::Open open = counter->count(view, adapter);
            return open.in + open.out;
          }};
}

}  // namespace mainstay::integration
