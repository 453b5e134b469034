// Applies an export's mapping to an instruction. An instruction is a record plus the data that its
// receiver needs, such as the party (customer or supplier), the order and converted quantities. Its
// field `action` is "new", "change" or "withdraw". canonical/instruction.hpp builds it. Nothing
// here writes to the store.
#pragma once

#include <memory>
#include <string>

#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

// Returns the default mapping of an export, which sends the whole instruction. The definition's
// settings and units must have been read.
std::shared_ptr<const Mapping> whole_instruction_mapping(const std::string& collection,
                                                         const AdapterDefinition& definition);

// Returns whether the export has no mapping of its own.
bool sends_whole_instruction(const ExportDefinition& exported);

// Returns whether the export asks a warehouse to ship or expect goods, rather than reporting goods
// that have moved.
bool sends_shipping_orders(const ExportDefinition& exported);

// An export's mapping, bound to the instruction for one record version. apply() maps that
// instruction, and uses only /_record from its `document` argument.
//
// The field `action` is "new" for revision 1 and "change" for later revisions. The exporter
// compares content by mapping with revision 0, which also gives "new". An unchanged record
// therefore does not appear changed merely because it was sent before.
class Instructed final : public Mapping {
 public:
  // `exported` must outlive this object.
  Instructed(const record::StateReader& view, const AdapterDefinition& definition,
             const ExportDefinition& exported, const RecordVersion& version);
  // Deducts `delivered_part` from an order, instead of the stored row (open_rest.hpp).
  Instructed(const record::StateReader& view, const AdapterDefinition& definition,
             const ExportDefinition& exported, const RecordVersion& version,
             const json::Value& delivered_part);

  const std::string& name() const override { return mapping_->name(); }
  std::uint64_t version() const override { return mapping_->version(); }
  Result<Mapped> apply(const json::Value& document, const MapContext& context) const override;

  // Returns a copy that uses this action regardless of the revision number.
  Instructed with_action(const char* action) const;

  // Returns whether the record exists and the export's filter accepts it.
  bool is_selected() const { return !instruction_->document.is(json::Type::null); }
  // Returns whether the filter has excluded the record only because it names no party.
  bool lacks_party() const { return lacks_party_; }
  // Returns whether an order that came from the receiver was excluded only because of its party.
  bool skips_own_order() const { return skips_own_order_; }
  Due due() const { return instruction_->due; }
  const json::Value& document() const { return instruction_->document; }
  // Returns why the operation cannot be built without guessing, or "".
  const std::string& obstacle() const { return obstacle_; }

 private:
  // Returns whether the export's filter accepts the instruction `offered`.
  bool wants(const ExportDefinition& exported, const json::Value& offered,
             const std::vector<UnknownField>& unknown);

  const Mapping* mapping_;
  std::shared_ptr<const Instruction> instruction_;
  const char* action_ = nullptr;
  std::string obstacle_;
  bool lacks_party_ = false, skips_own_order_ = false;
};

// Returns the operations that an export may have created for this record version and revision
// number.
std::vector<MappedEffect> possible_operations(const record::StateReader& view,
                                              const AdapterDefinition& definition,
                                              const ExportDefinition& exported,
                                              const RecordVersion& version, std::uint64_t revision);

// Returns the instruction for a sample record, or null if nothing is due. It runs without a
// cluster, so the sample's own numbers and quantities replace those of orders and items, and no
// filter applies. If `collection` is "", it is inferred from the sample.
json::Value sample_instruction(std::string collection, const json::Value& sample,
                               const Mapping& mapping);

}  // namespace mainstay::integration
