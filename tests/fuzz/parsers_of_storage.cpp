// Fuzz targets for backup files, and for the files and streams of a node's storage.
#include "runtime/operations/backup/archive/digest.hpp"
#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/operations/backup/format/manifest.hpp"
#include "runtime/operations/backup/format/rows.hpp"
#include "runtime/operations/backup/format/sealed_file.hpp"
#include "runtime/operations/backup/format/segment.hpp"
#include "runtime/operations/backup/restore/plan_file.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/replication/store/byte_order.hpp"
#include "runtime/replication/store/checkpoint.hpp"
#include "runtime/replication/store/identity.hpp"
#include "runtime/replication/store/log_format.hpp"
#include "runtime/replication/store/log_journal.hpp"
#include "runtime/replication/store/node_store.hpp"
#include "runtime/replication/store/row_stream.hpp"
#include "runtime/replication/store/scrub.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "tests/fuzz/parsers.hpp"
#include "tests/unit/operations/backup/manifest_fixture.hpp"

namespace mainstay::fuzz {

namespace {

// A repository in which every file has the same content.
struct OneFile final : backup::Storage {
  explicit OneFile(std::string bytes = {}) : content{std::move(bytes)} {}
  std::string text() const override { return "memory"; }
  Result<void> make() override { return {}; }
  Result<std::vector<backup::StorageEntry>> list(const std::string&) override {
    return std::vector<backup::StorageEntry>{{"claim-s-0000000000000001.json"}, {content}};
  }
  Result<std::string> get(const std::string&, std::size_t) override { return content; }
  Result<void> put(const std::string&, std::string_view bytes) override {
    written.emplace_back(bytes);
    return {};
  }
  Result<void> remove(const std::string&) override { return {}; }

  std::string content;
  Samples written;
};

const backup::SecretKey backup_key{std::string(32, 'k')};
const ClusterId some_cluster{{1, 2}};
const backup::SegmentName segment_name{some_cluster, 1, {1, 1, {}}};

// Compresses and encrypts the input, so that it reaches the parser of the content.
std::string encrypted(const std::string& content) {
  static const std::vector<backup::Recipient> recipients{backup_key.recipient()};
  auto sealer = backup::Sealer::begin(recipients).value();
  sealer.write(content);
  return sealer.finish();
}

Result<std::string> decrypted(const std::string& file) {
  return backup::open_sealed(file, {backup_key}, 65'536, "file");
}

bool feed_rows(const std::string& content) {
  OneFile storage{encrypted(content)};
  backup::RowFiles rows{storage, "", {backup::FileEntry::of(storage.content)}, {backup_key}, false};
  while (rows.advance()) {
    const auto& row = rows.row();
    if (!row) return true;
    std::ignore = store::hash_of_row(static_cast<store::Table>(row->table), row->key,
                                     row->value.value_or(""));
  }
  return false;
}

bool feed_segment(const std::string& content) {
  OneFile storage{encrypted(content)};
  return backup::read_segment(storage, segment_name, {backup_key}).has_value();
}

bool feed_digest(const std::string& content) {
  std::string packed;
  backup::Packer packer{1};
  packer.pack(content, packed);
  packer.finish(packed);
  auto reader = backup::DigestReader::open(save("digest", packed));
  while (reader && reader->advance())
    if (!reader->row()) return true;
  return false;
}

std::string digest_sample(const backup::SetName& set) {
  auto writer = backup::DigestWriter::create(scratch() / "digest", {set, "terms"}).value();
  ASSERT(writer.add(0, "key", "value") && writer.finish());
  std::string content;
  ASSERT(
      backup::Unpacker{}
          .unpack(sys::read_file(scratch() / "digest", limits::kib).value(), content, limits::kib)
          .has_value());
  return content;
}

bool feed_catalogue(const std::string& content) {
  OneFile storage{content};
  std::ignore = backup::read_contents(storage, {});
  std::ignore = backup::read_other_claims(storage, some_cluster, "other");
  std::ignore = backup::read_ancestors(storage, some_cluster);
  std::ignore = backup::read_copies(storage, some_cluster);
  std::ignore = backup::read_fork(storage, some_cluster);
  std::ignore = backup::read_retirement(storage, some_cluster);
  std::ignore = backup::read_receipt(storage, segment_name);
  std::ignore = backup::read_mark(storage, segment_name);
  const auto document = json::parse(content);
  if (document) backup::restore_plan_in(*document);
  return document || backup::SetName::parse(some_cluster, content) ||
         backup::SegmentName::parse(some_cluster, content);
}

Samples catalogue_samples(const backup::SetName& set) {
  OneFile storage;
  const auto file = backup::FileEntry::of("a");
  backup::RestorePlan plan;
  plan.new_cluster = some_cluster;
  plan.nodes = {1};
  storage.written = {set.text(), segment_name.text(), json::to_text(to_json(plan))};
  ASSERT(
      backup::write_contents(storage, set, {{"age1"}, true, set, {{"rows-0001.age", file}}}) &&
      backup::write_claim(storage, some_cluster, "s", {1, "w", {"age1"}, 2}) &&
      backup::write_ancestors(storage, some_cluster, {{some_cluster}, {{some_cluster, {1, 2}}}}) &&
      backup::write_receipt(storage, segment_name, file, backup::Mark{1, "c", 2}));
  return storage.written;
}

bool feed_store_file(const std::string& bytes) {
  const auto header = store::read_log_header(bytes, 1);
  std::string checksum;
  store::append_little(checksum, crc32c(bytes));
  std::ignore = store::decode_position(bytes);
  return (header && store::decode_log_record(bytes, *header)) || store::decode_frame(bytes) ||
         store::decode_checkpoint_slot(checksum + bytes) || store::parse_identity(bytes);
}

Samples store_file_samples(const consensus::Persist& persist) {
  const std::string entry = wire::encode(persist.entries[0]);
  std::string log_record(store::log_header_bytes + entry.size(), '\0');
  store::write_log_record(log_record.data(), persist.entries[0], entry, {});
  store::IdentityFile identity;
  identity.identity.node = NodeId{1};
  identity.identity.incarnation = Incarnation{1};
  return {log_record, store::encode_frame({&persist}),
          store::encode(store::CheckpointSlot{1, "note", "two pages."}).substr(4),
          store::format_identity(identity)};
}

std::shared_ptr<store::NodeStore> formed_store(const std::string& name) {
  static SeededRandom random{1};
  store::StoreOptions options;
  options.directory = scratch() / name;
  options.log_map_bytes = options.record_map_bytes = 64 * limits::mib;
  options.journal_bytes = 256 * limits::kib;
  options.free_bytes_min = options.free_bytes_resume = 0;
  options.background = false;
  options.node = NodeId{1};
  std::shared_ptr<store::NodeStore> node = store::NodeStore::open(options, random).value();
  ASSERT(node->form(some_cluster, backup::some_manifest().membership).has_value());
  return node;
}

// Fuzzes the snapshot stream. The receiver parses each row before it can verify the checksum at the
// end of the stream.
Parser snapshot_parser(const consensus::Persist& persist) {
  const auto sender = formed_store("sender");
  ASSERT(sender->log().write({&persist}) && sender->records().apply(persist.entries));
  const auto feed = [node = formed_store("receiver")](const std::string& stream) {
    store::RowReceiver receiver{node->records(), 1};
    return receiver.write(stream) && receiver.complete();
  };
  return {"snapshot stream", feed, {store::RowSender::open(*sender).value()->read(65'536).value()}};
}

consensus::Persist first_write() {
  record::Batch batch{NodeId{1},
                      BootId{1},
                      1,
                      {record::declare_rows("orders", "{}"),
                       record::single(record::put_action("orders", "a", json::Value::object()))}};
  batch.commands[0].operation = "declare";
  batch.commands[1].operation = "put";
  consensus::Persist persist;
  consensus::Entry& entry = persist.entries.emplace_back();
  entry.index = entry.term = 1;
  entry.kind = consensus::EntryKind::batch;
  entry.payload = Bytes{wire::encode_log_batch(1, std::vector{Bytes{wire::encode(batch)}})};
  return persist;
}

}  // namespace

Parsers storage_parsers() {
  const consensus::Persist persist = first_write();
  backup::Manifest manifest = backup::some_manifest();
  manifest.files = {backup::FileEntry::of("a")};
  OneFile log;
  ASSERT(
      backup::write_segment(log, {segment_name, 0, persist.entries, {}}, {backup_key.recipient()})
          .has_value());
  std::string rows;
  backup::append_row(rows, {0, "key", "value"});
  backup::append_row(rows, {1, "removed", {}});
  return {{"age",
           [](const std::string& file) { return decrypted(file).has_value(); },
           {encrypted("text")}},
          {"manifest",
           [](const std::string& text) { return backup::Manifest::parse(text).has_value(); },
           {manifest.to_text()}},
          {"rows", feed_rows, {rows}},
          {"archived log", feed_segment, {decrypted(log.written[0]).value()}},
          {"digest", feed_digest, {digest_sample(backup::SetName::of(manifest))}},
          {"catalogue", feed_catalogue, catalogue_samples(backup::SetName::of(manifest))},
          {"store file", feed_store_file, store_file_samples(persist)},
          snapshot_parser(persist)};
}

}  // namespace mainstay::fuzz
