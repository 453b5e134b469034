// Applies an export's mapping to an instruction (canonical/instruction.hpp). Pure.
#pragma once

#include <memory>
#include <string>

#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

// The mapping of an export that names none. `units` is the definition's table.
std::shared_ptr<const Mapping> whole_instruction_mapping(const std::string& collection,
                                                         const json::Value& units);

// Whether an export without a mapping writes only some fields of the instruction, so that its
// receiver would take a withdrawal for another posting.
bool hides_withdrawal(const AdapterDefinition& definition, const ExportDefinition& exported);

// Whether the export asks a warehouse to ship or to expect goods, before they have moved.
bool sends_shipping_orders(const ExportDefinition& exported);

// The export's mapping, bound to the instruction for one version. Of the document that apply()
// gets, only /_record is used. The action follows from the revision, and is "new" while that is not
// known yet. So an operation's content does not change just because it has been sent.
class Instructed final : public Mapping {
 public:
  // `exported` must outlive it.
  Instructed(const record::StateReader& view, const AdapterDefinition& definition,
             const ExportDefinition& exported, const RecordVersion& version);

  const std::string& name() const override { return mapping_->name(); }
  std::uint64_t version() const override { return mapping_->version(); }
  Result<Mapped> apply(const json::Value& document, const MapContext& context) const override;

  // A copy that gives this action whatever the revision is.
  Instructed with_action(const char* action) const;

  bool is_selected() const { return !instruction_->document.is(json::Type::null); }
  // Whether the filter selects by party, and only the lack of one has excluded something.
  bool lacks_party() const { return lacks_party_; }
  // Whether only its party has excluded an order that came from the receiver.
  bool skips_own_order() const { return skips_own_order_; }
  Due due() const { return instruction_->due; }
  const json::Value& document() const { return instruction_->document; }
  const std::string& guessed_line() const { return instruction_->guessed_line; }
  // Why the result would be a guess, or "".
  const std::string& obstacle() const { return obstacle_; }

 private:
  bool wants(const ExportDefinition& exported, const json::Value& offered,
             const std::vector<UnknownField>& unknown);

  const Mapping* mapping_;
  std::shared_ptr<const Instruction> instruction_;
  const char* action_ = nullptr;
  std::string obstacle_;
  bool lacks_party_ = false, skips_own_order_ = false;
};

// The operations that an export can have made of a version, as this revision.
std::vector<MappedEffect> possible_operations(const record::StateReader& view,
                                              const AdapterDefinition& definition,
                                              const ExportDefinition& exported,
                                              const RecordVersion& version, std::uint64_t revision);

// The instruction for a sample record, or null if nothing is due. Without a cluster, orders and
// items are unknown, so the sample's own numbers and quantities stand in, and no filter applies.
// If `collection` is "", the sample shows it.
json::Value sample_instruction(std::string collection, const json::Value& sample,
                               const Mapping& mapping);

}  // namespace mainstay::integration
