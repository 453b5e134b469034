# The HTTP API of every node, for programs; docs/api.md tells it to people. The build makes the JSON of it that a node
# serves at /v1/openapi.json. tests/unit/api compares it with the routes, sends every example to the handlers and checks their answers
# against the schemas here; tests/system/openapi has it judged by an independent validator.
#
# x-role: the role that a request needs (open: none). Parameters with an `example` are what those tests put in.
openapi: 3.1.0
info:
  title: Mainstay
  version: 0.5.1
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: >-
    All nodes give the same answers; a write may go to any of them. Refusals are problem documents (RFC 9457). Unknown query parameters and
    unknown members of bodies are refused, not ignored. Every answer read from records carries Mainstay-Session, which a client may
    give to the next read with level=session. Pages of lists of 16 KiB and more come as gzip to who sends Accept-Encoding: gzip.
servers:
  - {url: "http://127.0.0.1:7400", description: A node; any of them will do.}
security: [{bearer: []}]
tags:
  - {name: collections, description: What is stored and by which rules.}
  - {name: records, description: Documents.}
  - {name: ledgers, description: Immutable entries and their balances.}
  - {name: transactions, description: Several writes in one request.}
  - {name: changes, description: "What happened, in order."}
  - {name: operations, description: What became of a write.}
  - {name: cluster, description: Nodes and membership.}
  - {name: services, description: "Actors that the cluster runs."}
  - {name: backups, description: What is saved outside of the cluster.}
  - {name: flows, description: "The integration hub: adapters, dead letters, reconciliation."}
  - {name: tokens, description: Who may do what.}
  - {name: health, description: For supervisors and monitoring.}
  - {name: documents, description: What a node says about itself.}

paths:
  /v1/collections:
    get:
      operationId: listCollections
      summary: List the declared collections
      description: "Those that the token may read. Mainstay's own collections (_collections, _tokens, _audit) are not listed."
      tags: [collections]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string, maxLength: 64}, description: The name behind which the page begins.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "A page, in the order of names."
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CollectionPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/collections/{collection}:
    parameters:
      - $ref: "#/components/parameters/collection"
    put:
      operationId: declareCollection
      summary: Declare a collection, or change its declaration
      description: >-
        Declaring the same again changes nothing and succeeds. Kind, dimensions and scale cannot change once there are records; a new schema holds for
        writes from then on; a new index is built in the background.
      tags: [collections]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/If-Match"
        - $ref: "#/components/parameters/If-None-Match"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Declaration"}
            examples:
              plain: {summary: "Documents of any shape", value: {}}
              checked:
                summary: Documents with a schema and an index
                value:
                  kind: document
                  description: Customer orders
                  schema:
                    type: object
                    required: [item]
                    properties: {item: {type: string}, quantity: {type: number, minimum: 0}}
                  indexes: [{name: by-item, pointer: /item}]
                  limits: {value_bytes: 65536, records: 100000}
                  retention: {history_hours: 72}
                  conflict: last_writer_wins
              ledger:
                summary: A ledger of stock movements
                value:
                  kind: ledger
                  ledger:
                    dimensions: [item, lot, location, unit]
                    scale: 3
                    never_below: "0"
                    except: [{location: SUPPLIER}]
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "201": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: getCollection
      summary: A collection's declaration and size
      tags: [collections]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The collection.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/Collection"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteCollection
      summary: Remove an empty collection
      tags: [collections]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/If-Match"
        - $ref: "#/components/parameters/If-None-Match"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/collections/{collection}/records:
    parameters:
      - $ref: "#/components/parameters/collection"
    get:
      operationId: listRecords
      summary: List records in key order, or through an index
      description: >-
        Without `index`: keys with `prefix`, in key order. With `index`: records whose indexed value lies between `from` and `to` (both
        inclusive) or equals `value`, in the order of values (null, false, true, numbers by size, strings by code point), then of keys. Each page is a view of one
        moment; two pages may be of two. `not_ready` while the index is being built.
      tags: [records]
      x-role: reader
      parameters:
        - {name: prefix, in: query, schema: {type: string}, description: Only keys that start with this., example: A-}
        - name: index
          in: query
          schema: {type: string}
          description: Name of a declared index. Not together with `prefix`.
        - {name: from, in: query, schema: {type: string}, description: "With `index`: a JSON scalar, or text as it is (10, true, \"10\", ACME)."}
        - {name: to, in: query, schema: {type: string}, description: The same; inclusive.}
        - {name: value, in: query, schema: {type: string}, description: "With `index`: exactly this value."}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page.
          headers:
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/RecordPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/collections/{collection}/records/{key}:
    parameters:
      - $ref: "#/components/parameters/collection"
      - $ref: "#/components/parameters/key"
    put:
      operationId: putRecord
      summary: Create or replace a document
      tags: [records]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/If-Match"
        - $ref: "#/components/parameters/If-None-Match"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        description: One JSON value, at most 1 MiB; kept byte for byte.
        content:
          application/json:
            schema: {}
            examples:
              order: {value: {item: ACME-7, quantity: 3}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "201": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "422": {$ref: "#/components/responses/OperationReused"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: getRecord
      summary: Read a record, now or as it was
      tags: [records]
      x-role: reader
      parameters:
        - {name: revision, in: query, schema: {type: integer, minimum: 1}, description: The record as it was at this revision.}
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/If-Match"
        - $ref: "#/components/parameters/If-None-Match"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The value as it was written.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {}}}
        "304":
          description: The client has this version (If-None-Match).
          headers: {ETag: {$ref: "#/components/headers/ETag"}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "410": {$ref: "#/components/responses/Compacted"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: patchRecord
      summary: Change parts of a document (RFC 7396)
      description: Members of the patch replace those of the document, null removes them. The document must exist.
      tags: [records]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/If-Match"
        - $ref: "#/components/parameters/If-None-Match"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/merge-patch+json:
            schema: {}
            examples:
              one member: {value: {quantity: 4}}
              remove one: {value: {note: null}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/OperationReused"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteRecord
      summary: Delete a document
      tags: [records]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/If-Match"
        - $ref: "#/components/parameters/If-None-Match"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        "422": {$ref: "#/components/responses/OperationReused"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/collections/{collection}/records/{key}/history:
    parameters:
      - $ref: "#/components/parameters/collection"
      - $ref: "#/components/parameters/key"
    get:
      operationId: getHistory
      summary: The versions of a record that are still held, newest first
      tags: [records]
      x-role: reader
      parameters:
        - {name: before, in: query, schema: {type: integer, minimum: 1}, description: "Only versions of revisions below this: `next` of the page before."}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "A page, newest first."
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/HistoryPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/collections/{collection}/entries:
    parameters:
      - $ref: "#/components/parameters/ledger"
    post:
      operationId: postEntries
      summary: Post one entry, or several as one transaction
      description: >-
        The same id with the same content again changes nothing and succeeds; with other content it is refused (conflict). Entries are never
        changed; a mistake is undone by an entry with `reverses`. Guarded balances are compared after all entries of the request.
      tags: [ledgers]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              oneOf:
                - $ref: "#/components/schemas/NewEntry"
                - type: object
                  additionalProperties: false
                  required: [entries]
                  properties:
                    entries: {type: array, minItems: 1, maxItems: 256, items: {$ref: "#/components/schemas/NewEntry"}}
            examples:
              receipt:
                value:
                  {id: R-1001, quantity: "5.000", item: A, lot: L1, unit: EA, from: {location: SUPPLIER}, to: {location: R1}, data: {order: A-1}}
              two moves:
                value:
                  entries:
                    - {id: M-1, quantity: "1", item: A, lot: L1, unit: EA, from: {location: SUPPLIER}, to: {location: R1}}
                    - {id: M-2, quantity: "1", item: A, lot: L1, unit: EA, from: {location: R1}, to: {location: R2}}
      responses:
        "200": {$ref: "#/components/responses/Posted"}
        "201": {$ref: "#/components/responses/Posted"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "422": {$ref: "#/components/responses/OperationReused"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: listEntries
      summary: List entries by id
      tags: [ledgers]
      x-role: reader
      parameters:
        - {name: prefix, in: query, schema: {type: string}, description: Only ids that start with this.}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "A page, in the order of ids."
          headers:
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/EntryPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/collections/{collection}/balances:
    parameters:
      - $ref: "#/components/parameters/ledger"
    get:
      operationId: listBalances
      summary: Balances, one by one or summed
      description: >-
        Every other query parameter is the name of a dimension, and selects the balances with that value: ?item=A&location=R1. Balances of zero are not
        kept.
      tags: [ledgers]
      x-role: reader
      parameters:
        - name: dimensions
          in: query
          style: form
          explode: true
          schema: {type: object, additionalProperties: {type: string}}
          description: Dimension names and the values to select.
        - {name: by, in: query, schema: {type: string}, description: "Dimensions to keep, separated by commas; the others are summed over.", example: "item,unit"}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "A page, in the order of the dimensions as declared."
          headers:
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/BalancePage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/transactions:
    post:
      operationId: runTransaction
      summary: Several writes, all or nothing, under conditions
      description: >-
        Conditions are compared with the state before; then the operations run in order. When one of them is refused, nothing happens; the problem's `pointer`
        names it ("/conditions/0", "/operations/2"). A record is named by at most one operation.
      tags: [transactions]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Transaction"}
            examples:
              ship an order:
                value:
                  conditions:
                    - {collection: orders, key: A-1, exists: true, fields: [{pointer: /item, equals: ACME-7}]}
                    - {ledger: stock, at: {item: A, lot: L0, location: R1, unit: EA}, at_least: "2"}
                  operations:
                    - patch: {collection: orders, key: A-1, value: {shipped: true}}
                    - put: {collection: orders, key: A-2, value: {item: ACME-8}}
                    - post:
                        collection: stock
                        id: S-1
                        entry: {quantity: "2", item: A, lot: L0, unit: EA, from: {location: R1}, to: {location: DOCK}}
      responses:
        "200":
          description: Committed.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/TransactionResult"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "422": {$ref: "#/components/responses/OperationReused"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/batch:
    post:
      operationId: runBatch
      summary: Many independent writes in one request
      description: >-
        Each operation is a write of its own, with its own outcome and operation id: its member `operation`, else "<Idempotency-Key>/<n>", n from 0. No order
        between them is promised; outcomes come in the order of the request.
      tags: [transactions]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Batch"}
            examples:
              two orders:
                value:
                  operations:
                    - {put: {collection: orders, key: B-1, value: {item: ACME-7}}}
                    - put: {collection: orders, key: B-2, value: {item: ACME-8}}
                      conditions: [{collection: orders, key: B-2, absent: true}]
                      operation: import-7/B-2
      responses:
        "200":
          description: All outcomes are known.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/BatchResult"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "413": {$ref: "#/components/responses/TooLarge"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/changes:
    get:
      operationId: watchChanges
      summary: "The change feed: every change once, in order"
      description: >-
        Changes behind revision `after`, of the declared collections that the token may read. The form follows Accept: application/json is one
        page (`wait` waits for the first change); application/x-ndjson is a stream of lines; text/event-stream is server-sent events, where `id` is the revision and Last-Event-ID
        takes the place of `after`. Revisions are those of one history of the cluster, which Mainstay-History names: give it back as `history`. A stream goes on until the client leaves it, or until nothing came for `wait` milliseconds. An idle stream sends a heartbeat
        every 5 seconds with the revision it has come to. The revision is the place to resume from; a commit is whole when `position` + 1 is `of`. When
        the revision is no longer held the answer is 410 with the members `floor` and `snapshot`: read the records, page by page, at the
        paths in snapshot.records (each page is at or behind snapshot.revision), then go on from that revision, and ignore what is not
        newer than what was read. A stream ends with such a problem as its last line ({"problem":…}) or event (event: problem).
      tags: [changes]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {oneOf: [{type: integer, minimum: 0}, {const: now}], default: 0}, description: "The last revision that was seen; `now`: only what is new."}
        - {name: history, in: query, schema: {type: string, pattern: "^[0-9a-f]{32}$"}, description: "Mainstay-History of the answer that `after` comes from. 410 when the cluster was made anew since then."}
        - {name: collection, in: query, schema: {type: string}, description: "Only these collections, separated by commas. Mainstay's own are seen only when named.", example: orders}
        - {name: wait, in: query, schema: {type: integer, minimum: 0, maximum: 60000}, description: Milliseconds.}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}, description: "Of a page (application/json): changes, but never less than one whole commit."}
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - {name: Last-Event-ID, in: header, schema: {type: string}, description: As `after`; for text/event-stream.}
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page or a stream.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-History: {$ref: "#/components/headers/Mainstay-History"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/ChangePage"}}
            application/x-ndjson:
              schema: {type: string, description: "Lines, each a Change, {\"revision\":N,\"heartbeat\":true} or, last, {\"problem\":{…}}."}
            text/event-stream:
              schema: {type: string, description: "Events whose data is a Change; `id` comes with the last one of a commit. Heartbeats are comments with an id."}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "410": {$ref: "#/components/responses/Compacted"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/operations/{operation}:
    parameters:
      - $ref: "#/components/parameters/operation"
    get:
      operationId: getOperation
      summary: What became of a write
      description: "Always linearizable. 404: it has not been carried out so far (a copy may still be under way: fence it), or longer ago than 48 hours."
      tags: [operations]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: Known.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/operations/{operation}/fence:
    parameters:
      - $ref: "#/components/parameters/operation"
    post:
      operationId: fenceOperation
      summary: Make sure that a write never happens, unless it did
      description: "After the answer the outcome is final: `fenced` (it will never run), `committed` or `refused`. May be repeated."
      tags: [operations]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: Final.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster:
    get:
      operationId: getCluster
      summary: State, leader and members as this node sees them
      tags: [cluster]
      x-role: reader
      responses:
        "200":
          description: The cluster.
          content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/members:
    post:
      operationId: addMember
      summary: Add a node; first a learner, a voter once it has caught up
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewMember"}
            examples:
              fourth: {value: {id: 4, incarnation: "77", peer_address: "node4:7401", api_address: "node4:7400"}}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/members/{node}:
    parameters:
      - $ref: "#/components/parameters/node"
    delete:
      operationId: removeMember
      summary: Remove a member
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Done"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/members/{node}/promote:
    parameters:
      - $ref: "#/components/parameters/node"
    post:
      operationId: promoteMember
      summary: Make a learner a voter
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Done"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/transfer:
    post:
      operationId: transferLeadership
      summary: Hand leadership over
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                to: {type: integer, minimum: 1, maximum: 65535, description: "Without it: the most caught-up voter."}
            examples:
              to node 2: {value: {to: 2}}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/version:
    get:
      operationId: planClusterVersion
      summary: Say what a change of the cluster's version would meet and do
      description: Reads all records where the version is an earlier one.
      tags: [cluster]
      x-role: operator
      parameters:
        - {name: to, in: query, schema: {type: integer, minimum: 1, maximum: 65535}, description: Without it the version in force.}
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The change.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [version, to, rows, lossy, obstacles]
                properties:
                  version: {type: integer, description: That in force.}
                  to: {type: integer}
                  rows: {type: integer, description: Records and old versions that are read and converted.}
                  lossy: {type: integer, description: "How many of these the version cannot hold whole."}
                  obstacles: {type: array, items: {type: string}, description: Why it would be refused now.}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: setClusterVersion
      summary: Let the cluster write what a later release can write, or only what an earlier one could
      tags: [cluster]
      x-role: admin
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [to]
              additionalProperties: false
              properties:
                to: {type: integer, minimum: 1, maximum: 65535}
                accept_loss: {type: boolean, description: "An earlier version may not hold all that is stored; the refusal says of how many records."}
            examples:
              the first version: {value: {to: 1}}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/nodes/{node}/drain:
    parameters:
      - $ref: "#/components/parameters/node"
    post:
      operationId: drainNode
      summary: Take a node out of service
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Done"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: endDrain
      summary: Let a drained node serve and lead again
      description: Asked of that node itself; the others refuse it with `conflict`.
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Done"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/upgrade:
    get:
      operationId: showUpgrade
      summary: Show the upgrade under way, and what each node runs
      tags: [cluster]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The last upgrade, and the nodes that packages have installed.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/UpgradeView"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: beginUpgrade
      summary: Take the nodes to another release, one after the other
      description: >-
        Each node is watched before the next follows. A release that a node does not accept, that ends by itself, is not ready in time, or
        holds other records than the rest, goes back on all nodes. A release that is older is taken in the same way; where it does not
        know the version of the cluster, that goes down first, which needs the role admin.
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [to]
              properties:
                to: {type: string, description: "The release, installed on every host."}
                watch_ms: {type: integer, minimum: 0, maximum: 86400000, default: 120000, description: How long each node is watched.}
                accept_gap: {type: boolean, description: Requests may wait while a node is on its way.}
                accept_loss: {type: boolean, description: "An earlier release may not hold all that is stored; the refusal says of how many records."}
                skip_rehearsal: {type: boolean, description: A later release need not apply a copy of a node's log first.}
                skip_shadow_reads: {type: boolean, description: A later release may answer reads differently.}
            examples:
              to a release: {value: {to: 0.5.2}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "201": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/upgrade/pause:
    post:
      operationId: pauseUpgrade
      summary: Take no further node to the release
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/upgrade/resume:
    post:
      operationId: resumeUpgrade
      summary: Let a paused upgrade go on
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/upgrade/back:
    post:
      operationId: takeUpgradeBack
      summary: Take all nodes back to the release that they had
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/upgrade/finalize:
    post:
      operationId: finalizeUpgrade
      summary: End an upgrade that all nodes have made, for good
      tags: [cluster]
      x-role: admin
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/services:
    get:
      operationId: listServices
      summary: List the services
      description: >-
        Actors that the cluster runs: where each is, and how it does on every node that could run it.
      tags: [services]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: "`next` of the page before."}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "A page, in the order of names."
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/ServicePage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/services/{service}/pause:
    parameters:
      - $ref: "#/components/parameters/service"
    post:
      operationId: pauseService
      summary: Let a service rest
      tags: [services]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "201": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/services/{service}/resume:
    parameters:
      - $ref: "#/components/parameters/service"
    post:
      operationId: resumeService
      summary: Let a paused service go on
      tags: [services]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "201": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/services/{service}/move:
    parameters:
      - $ref: "#/components/parameters/service"
    post:
      operationId: moveService
      summary: Prefer a node for a service that runs on one
      tags: [services]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [to]
              properties:
                to: {type: integer, minimum: 0, maximum: 65535, description: "A node that has its definition; 0: any."}
            examples:
              to node 3: {value: {to: 3}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "201": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/backups:
    get:
      operationId: listBackups
      summary: Show what the backup services have saved
      description: >-
        One item for each service of the kind `backup`: up to when the cluster can be restored from its repository, its sets, and what is
        wrong.
      tags: [backups]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: "`next` of the page before."}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "A page, in the order of names."
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/BackupPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/backups/{service}/run:
    parameters:
      - {name: service, in: path, required: true, schema: {type: string, pattern: "^[a-z0-9_-]{1,120}$"}, description: A service of the kind backup., example: backup}
    post:
      operationId: runBackup
      summary: Ask for a backup now
      description: >-
        The service makes a set as soon as it is done with the one under way; `GET /v1/backups` shows the request by its operation. A request
        that has not begun yet is replaced.
      tags: [backups]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                what: {type: string, enum: [full, increment], default: full, description: "increment: what differs from the last full set."}
            examples:
              everything: {value: {}}
              an increment: {value: {what: increment}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "201": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/drills:
    get:
      operationId: listDrills
      summary: Show what came of restoring as a test
      description: >-
        One item for each service of the kind `drill`, which restores the cluster from its repository into a scratch directory.
      tags: [backups]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: "`next` of the page before."}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "A page, in the order of names."
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/DrillPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters:
    get:
      operationId: listAdapters
      summary: List the adapters of the integration hub
      description: >-
        Where each runs and what waits; what is done is counted by the adapter's own resource.
      tags: [flows]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: "`next` of the page before."}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "A page, in the order of names."
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/AdapterPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}:
    parameters:
      - $ref: "#/components/parameters/adapter"
    get:
      operationId: getAdapter
      summary: What an adapter does
      description: >-
        Of each direction: total = acknowledged + refused + parked + pending, over everything that is still known.
      tags: [flows]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "As this view has it."
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/Adapter"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/pause:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: pauseAdapter
      summary: Let an adapter rest
      description: >-
        Nothing is read from its counterpart and nothing sent; what waits goes on waiting.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "201": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/resume:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: resumeAdapter
      summary: Let a paused adapter go on
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "201": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/trust:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: trustAdapter
      summary: End the doubt in which an adapter is since a restore
      description: >-
        What the adapter makes from then on is sent without asking the counterpart before.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/move:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: moveAdapter
      summary: Prefer a node for an adapter
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [to]
              properties:
                to: {type: integer, minimum: 0, maximum: 65535, description: "A node that has its definition; 0: any."}
            examples:
              to node 3: {value: {to: 3}}
              to any node: {value: {to: 0}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "201": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/backfill:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: backfill
      summary: Read a part of the past again
      description: >-
        While the source goes on. What is known already changes nothing. The words are the adapter's own.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                type: {type: string}
                from: {type: string}
                to: {type: string}
            examples:
              january: {value: {type: order, from: "2026-01-01", to: "2026-02-01"}}
      responses:
        "201":
          description: "Asked. The adapter's node takes it up; the record hub-commands/{adapter}/{command} shows how far it is."
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/AskedCommand"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/sweep:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: sweep
      summary: Read everything again
      description: >-
        The backfill of the whole past, one message type after the other, while the source goes on. What is known already changes nothing.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                type: {type: string, description: Only this one.}
            examples:
              orders: {value: {type: order}}
      responses:
        "201":
          description: "Asked. The adapter's node takes it up; the record hub-commands/{adapter}/{command} shows how far it is."
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/AskedCommand"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/reconcile:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: reconcile
      summary: Compare with the counterpart now, or repair
      description: >-
        repair mends what can be mended without doing anything twice: what is missing here is read again, what is missing there is carried out again after a look.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                name: {type: string, description: "Of a reconciliation; without it: all."}
                repair: {type: boolean, const: true}
                key: {type: string, description: "With repair: only this difference."}
            examples:
              one: {value: {name: orders}}
              a repair: {value: {name: orders, repair: true, key: A-1}}
      responses:
        "201":
          description: "Asked. The adapter's node takes it up; the record hub-commands/{adapter}/{command} shows how far it is."
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/AskedCommand"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/replay:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: replayLetters
      summary: Try all parked letters again that fit
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                direction: {type: string, enum: [in, out, export]}
                class: {type: string}
                type: {type: string}
                subject: {type: string}
                trace: {type: string}
                since: {type: string, format: date-time, description: "Parked first then or later."}
                until: {type: string, format: date-time, description: "Parked first before then."}
            examples:
              refused ones: {value: {direction: out, class: refused}}
              of one hour: {value: {since: "2036-01-01T10:00:00Z", until: "2036-01-01T11:00:00Z"}}
      responses:
        "201":
          description: "Asked. The adapter's node takes it up; the record hub-commands/{adapter}/{command} shows how far it is."
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/AskedCommand"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/letters:
    parameters:
      - $ref: "#/components/parameters/adapter"
    get:
      operationId: listLetters
      summary: List dead letters
      tags: [flows]
      x-role: reader
      parameters:
        - {name: state, in: query, schema: {type: string, enum: [open, parked, replay, released, resolved, discarded, all], default: open}, description: "open: parked, replay or released."}
        - {name: direction, in: query, schema: {type: string, enum: [in, out, export]}, description: Only these.}
        - {name: class, in: query, schema: {type: string, enum: [transient, conflict, refused, unparsable, drift, behind]}, description: Only these.}
        - {name: type, in: query, schema: {type: string}, description: Only these.}
        - {name: subject, in: query, schema: {type: string}, description: Only these.}
        - {name: trace, in: query, schema: {type: string}, description: Only these.}
        - {name: since, in: query, schema: {type: string, format: date-time}, description: Parked first then or later.}
        - {name: until, in: query, schema: {type: string, format: date-time}, description: Parked first before then.}
        - {name: after, in: query, schema: {type: string}, description: "`next` of the page before."}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "A page, without bodies."
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/LetterPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/letters/{letter}:
    parameters:
      - $ref: "#/components/parameters/adapter"
      - $ref: "#/components/parameters/letter"
    get:
      operationId: getLetter
      summary: A dead letter with its body
      tags: [flows]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "As this view has it."
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/Letter"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: editLetter
      summary: Change a parked letter's body
      description: >-
        A new revision of it; nothing is tried before it is replayed.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [body]
              properties:
                body: {type: string}
                content_type: {type: string}
            examples:
              corrected: {value: {body: "{\"number\":\"A-1\"}", content_type: application/json}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/letters/{letter}/replay:
    parameters:
      - $ref: "#/components/parameters/adapter"
      - $ref: "#/components/parameters/letter"
    post:
      operationId: replayLetter
      summary: Try a parked letter again
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/letters/{letter}/discard:
    parameters:
      - $ref: "#/components/parameters/adapter"
      - $ref: "#/components/parameters/letter"
    post:
      operationId: discardLetter
      summary: Give a parked letter up
      description: >-
        It stays as a record. Of an effect: it is refused, and later effects of its subject go on.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/reconciliations:
    parameters:
      - $ref: "#/components/parameters/adapter"
    get:
      operationId: listReconciliations
      summary: How far records and counterpart agree
      tags: [flows]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: "`next` of the page before."}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "As this view has it."
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/ReconciliationPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/discrepancies:
    parameters:
      - $ref: "#/components/parameters/adapter"
    get:
      operationId: listDiscrepancies
      summary: Every difference by name
      tags: [flows]
      x-role: reader
      parameters:
        - {name: name, in: query, schema: {type: string}, description: Only of this reconciliation.}
        - {name: state, in: query, schema: {type: string, enum: [open, explained, resolved, all], default: open}, description: Only these.}
        - {name: after, in: query, schema: {type: string}, description: "`next` of the page before."}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "As this view has it."
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/DiscrepancyPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/discrepancies/explain:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: explainDiscrepancy
      summary: Mark an open difference as explained
      description: >-
        Who, when and why stay with it. An explained difference holds the mark verified_through up no more; it is open again when it changes.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name, key, reason]
              properties:
                name: {type: string, description: Of the reconciliation.}
                key: {type: string, description: "As the list has it."}
                reason: {type: string, minLength: 1, maxLength: 1024}
            examples:
              sample: {value: {name: orders, key: A-1, reason: cancelled by telephone}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/discrepancies/reopen:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: reopenDiscrepancy
      summary: Take the explanation of a difference back
      description: >-
        The difference is open again, as if nobody had explained it; who explained it and who took it back stays in the audit trail.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name, key]
              properties:
                name: {type: string, description: Of the reconciliation.}
                key: {type: string, description: "As the list has it."}
            examples:
              sample: {value: {name: orders, key: A-3}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/trace/{key}:
    parameters:
      - $ref: "#/components/parameters/traced"
    get:
      operationId: trace
      summary: The whole story of one thing
      description: >-
        What came in, which records that made, what was sent and acknowledged, what is parked, in the order of time: of everything that
        belongs to the same order as what has this number (the order, a job, a shipment, a lot), trace, subject or record key.
      tags: [flows]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: "As this view has it."
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/Story"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tokens:
    get:
      operationId: listTokens
      summary: List tokens, without their secrets
      tags: [tokens]
      x-role: admin
      parameters:
        - {name: after, in: query, schema: {type: string, maxLength: 64}, description: The token id behind which the page begins.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/TokenPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: makeToken
      summary: Make a token; the answer shows it this once
      tags: [tokens]
      x-role: admin
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewToken"}
            examples:
              warehouse: {value: {name: wms, role: writer, collections: [orders, "wms-*"], expires: "2036-01-01T00:00:00Z"}}
      responses:
        "201":
          description: Made.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/MadeToken"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tokens/{token}:
    parameters:
      - {name: token, in: path, required: true, schema: {type: string, pattern: "^[a-z0-9]{8}$"}, description: A token's id., example: testtok1}
    delete:
      operationId: deleteToken
      summary: Take a token back
      tags: [tokens]
      x-role: admin
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /livez:
    get:
      operationId: live
      summary: The process works; no quorum in it
      tags: [health]
      x-role: open
      security: []
      responses:
        "200": {$ref: "#/components/responses/Checks"}
        "503": {$ref: "#/components/responses/Checks"}
        default: {$ref: "#/components/responses/Problem"}
  /readyz:
    get:
      operationId: ready
      summary: The node serves
      tags: [health]
      x-role: open
      security: []
      responses:
        "200": {$ref: "#/components/responses/Checks"}
        "503": {$ref: "#/components/responses/Checks"}
        default: {$ref: "#/components/responses/Problem"}
  /startupz:
    get:
      operationId: started
      summary: The node has started
      tags: [health]
      x-role: open
      security: []
      responses:
        "200": {$ref: "#/components/responses/Checks"}
        "503": {$ref: "#/components/responses/Checks"}
        default: {$ref: "#/components/responses/Problem"}
  /metrics:
    get:
      operationId: metrics
      summary: Prometheus text format
      description: Open to all when metrics.open is set.
      tags: [health]
      x-role: reader
      responses:
        "200":
          description: Metrics.
          content: {text/plain: {schema: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/openapi.json:
    get:
      operationId: getOpenApi
      summary: This document
      tags: [documents]
      x-role: open
      security: []
      responses:
        "200":
          description: OpenAPI 3.1.
          content: {application/json: {schema: {type: object}}}
        default: {$ref: "#/components/responses/Problem"}
  /errors/{name}:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}, description: The last part of a problem's `type`., example: not_found}
    get:
      operationId: getErrorKind
      summary: What a kind of problem means
      tags: [documents]
      x-role: open
      security: []
      responses:
        "200":
          description: The kind.
          content: {application/json: {schema: {$ref: "#/components/schemas/ErrorKind"}}}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

components:
  securitySchemes:
    bearer:
      type: http
      scheme: bearer
      description: >-
        "Authorization: Bearer mst_<id>_<secret>". Roles: reader reads; writer also writes records; operator also declares collections and changes the
        cluster; admin also makes tokens. A token may be limited to collections. Off when auth.enabled is false.

  parameters:
    collection:
      name: collection
      in: path
      required: true
      schema: {type: string, pattern: "^[a-z0-9_][a-z0-9_-]{0,63}$"}
      description: Name of a collection. Those that start with "_" or "hub-" are Mainstay's own and can only be read.
      example: orders
    ledger:
      name: collection
      in: path
      required: true
      schema: {type: string, pattern: "^[a-z0-9_][a-z0-9_-]{0,63}$"}
      description: Name of a ledger.
      example: stock
    key:
      name: key
      in: path
      required: true
      schema: {type: string}
      description: "Up to 400 bytes of UTF-8 without control characters, percent-encoded: a slash is %2F."
      example: A-1
    operation:
      name: operation
      in: path
      required: true
      schema: {type: string, maxLength: 128}
      description: "An operation id, percent-encoded: a slash is %2F."
      example: op-1
    node:
      name: node
      in: path
      required: true
      schema: {type: integer, minimum: 1, maximum: 65535}
      description: A node id.
      example: 3
    service:
      name: service
      in: path
      required: true
      schema: {type: string, pattern: "^[a-z0-9_-]{1,120}$"}
      description: The name of a service.
      example: low-stock
    adapter:
      name: adapter
      in: path
      required: true
      schema: {type: string, pattern: "^[a-z0-9_-]{1,120}$"}
      description: The name of an adapter.
      example: wms
    letter:
      name: letter
      in: path
      required: true
      schema: {type: string, pattern: "^(in|out)/"}
      description: "A dead letter, as the list names it; percent-encoded: a slash is %2F."
      example: in/order-17
    traced:
      name: key
      in: path
      required: true
      schema: {type: string, minLength: 1}
      description: "An order's number, or what else people follow things by; percent-encoded."
      example: A-1
    after:
      name: after
      in: query
      schema: {type: string}
      description: "`next` of the page before."
    limit:
      name: limit
      in: query
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
      description: "At most so many; a page may be shorter, even empty, with a `next`."
    level:
      name: level
      in: query
      schema: {type: string, enum: [linearizable, session, local], default: linearizable}
      description: >-
        linearizable: everything acknowledged anywhere before the request. session: at least what Mainstay-Session says. local: what this node has applied.
    Mainstay-Session:
      name: Mainstay-Session
      in: header
      schema: {type: string, pattern: "^r[0-9]+$"}
      description: "With level=session: the header of an earlier answer, of any node."
    Idempotency-Key:
      name: Idempotency-Key
      in: header
      schema: {type: string, minLength: 1, maxLength: 128}
      description: >-
        The operation id: within 48 hours the request is carried out at most once, and a repetition gets the first answer. Without it the node makes
        one.
    If-Match:
      name: If-Match
      in: header
      schema: {type: string}
      description: One ETag, or * for any existing record.
    If-None-Match:
      name: If-None-Match
      in: header
      schema: {type: string}
      description: ETags, or * for no record.
    Mainstay-Deadline-Ms:
      name: Mainstay-Deadline-Ms
      in: header
      schema: {type: integer, minimum: 1, maximum: 60000, default: 10000}
      description: How long the request may take. Elections and node losses within it show as delay only.

  headers:
    ETag: {schema: {type: string}, description: The record's version in quotes.}
    Mainstay-Operation: {schema: {type: string}, description: "The operation id of the write, given or made."}
    Mainstay-Revision: {schema: {type: integer}, description: "Of the record's last change, of the commit, or of the view for lists."}
    Mainstay-Replayed: {schema: {type: string, enum: ["true"]}, description: The answer of an earlier request with this operation id.}
    Mainstay-Session: {schema: {type: string}, description: "What this answer shows, for level=session."}
    Mainstay-History: {schema: {type: string}, description: "The history that the revisions of the feed are of; another one when the cluster is made anew."}
    Retry-After: {schema: {type: integer}, description: Seconds; with those that may be tried again soon.}

  responses:
    Written:
      description: Written.
      headers:
        ETag: {$ref: "#/components/headers/ETag"}
        Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
        Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
        Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
        Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
      content: {application/json: {schema: {$ref: "#/components/schemas/Written"}}}
    Posted:
      description: "Posted; 201 when at least one entry is new."
      headers:
        Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
        Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
        Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
        Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
      content: {application/json: {schema: {$ref: "#/components/schemas/Posted"}}}
    Done:
      description: Done.
      content: {application/json: {schema: {$ref: "#/components/schemas/AdminResult"}}}
    Checks:
      description: The checks behind the answer.
      content: {application/json: {schema: {$ref: "#/components/schemas/Checks"}}}
    Problem:
      description: "Refused or failed: every kind is in docs/errors.md. Nothing was changed unless it says outcome_unknown."
      headers: {Retry-After: {$ref: "#/components/headers/Retry-After"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    InvalidArgument:
      description: "The request is not valid: `detail` says what is expected, `pointer` where."
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotFound:
      description: There is no such collection or record.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Conflict:
      description: "The current state does not allow this: a guarded balance, another entry with this id, a collection with records …"
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    PreconditionFailed:
      description: A condition does not hold; ETag has the version that was found.
      headers: {ETag: {$ref: "#/components/headers/ETag"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooLarge:
      description: Larger than allowed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    OperationReused:
      description: The operation id was used before for another request.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    OutcomeUnknown:
      description: "The deadline passed; the write may still happen. `operation` names it: repeat, ask or fence."
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Compacted:
      description: This revision is no longer held.
      content:
        application/problem+json:
          schema: {$ref: "#/components/schemas/Problem"}
          examples:
            of the feed:
              value:
                type: /errors/compacted
                title: This revision is no longer held
                status: 410
                detail: >-
                  changes up to revision 900 are no longer held: read the records, then go on from revision 1200, and ignore what is not newer
                  than read
                instance: /v1/changes
                floor: 900
                snapshot: {revision: 1200, records: {orders: /v1/collections/orders/records}}

  schemas:
    Revision: {type: integer, minimum: 0, description: Cluster-wide number of a commit.}
    Version: {type: integer, minimum: 0, description: "Number of writes to one record, deletions included."}
    Time: {type: string, format: date-time, description: "Replicated time, UTC.", examples: ["2026-11-22T22:47:05.123Z"]}
    Next: {type: [string, "null"], description: "`after` of the next page; null: this was the last."}
    Quantity: {type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$", description: An exact decimal., examples: ["5.000"]}
    Dimensions: {type: object, additionalProperties: {type: string}, examples: [{location: R1}]}

    Problem:
      type: object
      required: [type, title, status, detail]
      properties:
        type: {type: string, pattern: "^/errors/[a-z_]+$", description: "/errors/<name>, stable"}
        title: {type: string}
        status: {type: integer}
        detail: {type: string, description: "What was wrong, where, and what to do."}
        instance: {type: string, description: The path of the request.}
        operation: {type: string, description: The operation id of a write.}
        pointer: {type: string, description: "The part of the body that was refused: a JSON pointer."}
        floor: {$ref: "#/components/schemas/Revision"}
        snapshot:
          type: object
          description: "With compacted, from the change feed: what to read, and where to go on from after that."
          required: [revision, records]
          properties:
            revision: {$ref: "#/components/schemas/Revision"}
            records:
              type: object
              description: >-
                For each collection that the feed would have shown: the path of the first page of its records (listRecords; entries of a
                ledger, too).
              additionalProperties: {type: string, format: uri-reference}
      examples:
        - {type: /errors/precondition_failed, title: A condition of the request does not hold, status: 412, detail: "the record is at version 4, not 3", instance: /v1/collections/orders/records/A-1, operation: op-1}

    Declaration:
      type: object
      additionalProperties: false
      properties:
        kind: {type: string, enum: [document, ledger], default: document}
        description: {type: string}
        schema: {description: "JSON Schema (a subset of draft 2020-12, docs/data-model.md); of a ledger: of an entry's `data`."}
        indexes:
          type: array
          maxItems: 16
          items:
            type: object
            additionalProperties: false
            required: [name, pointer]
            properties:
              name: {type: string, pattern: "^[a-z0-9_-]{1,32}$"}
              pointer: {type: string, description: A JSON pointer (RFC 6901).}
        limits:
          type: object
          additionalProperties: false
          properties:
            value_bytes: {type: integer, minimum: 0}
            records: {type: integer, minimum: 0}
        retention:
          type: object
          additionalProperties: false
          properties: {history_hours: {type: integer, minimum: 0}}
        conflict: {type: string, enum: [last_writer_wins, home_region, keep_both], default: last_writer_wins}
        ledger:
          type: object
          additionalProperties: false
          required: [dimensions]
          properties:
            dimensions: {type: array, minItems: 1, maxItems: 8, items: {type: string}}
            scale: {type: integer, minimum: 0, maximum: 18, default: 0}
            never_below: {type: string, description: "No entry may bring a balance below this."}
            except: {type: array, maxItems: 64, items: {$ref: "#/components/schemas/Dimensions"}, description: Balances with all of these values are not guarded.}

    AdapterDirection:
      type: object
      additionalProperties: false
      required: [parked, pending]
      properties:
        total: {type: integer, minimum: 0, description: "acknowledged + refused + parked + pending"}
        acknowledged: {type: integer, minimum: 0}
        refused: {type: integer, minimum: 0, description: Given up by people.}
        parked: {type: integer, minimum: 0, description: Waits for people.}
        pending: {type: integer, minimum: 0, description: Under way.}
        oldest_pending: {$ref: "#/components/schemas/Time"}
        last_success: {$ref: "#/components/schemas/Time"}
    Adapter:
      type: object
      additionalProperties: false
      required: [adapter, kind, node, epoch, paused, candidates, positions, paths, in, out]
      properties:
        adapter: {type: string}
        kind: {type: string}
        node: {type: [integer, "null"], description: "Where it runs, or ran last; null: it never did."}
        epoch: {type: integer, minimum: 0, description: Grows whenever it is placed anew; fences who had it before.}
        paused: {type: boolean}
        paused_by: {$ref: "#/components/schemas/PausedBy"}
        doubt:
          type: object
          description: "It is in doubt since a restore: it asks the counterpart before it sends."
          additionalProperties: false
          properties:
            since: {$ref: "#/components/schemas/Time"}
            waits_for: {type: string, description: What would end it.}
        prefer: {type: integer, description: The node that was asked for.}
        since: {$ref: "#/components/schemas/Time"}
        candidates:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [node, hash, draining]
            properties:
              node: {type: integer}
              hash: {type: string, description: "Of the definition there: they should agree."}
              draining: {type: boolean}
        positions:
          type: object
          description: How far it has read (source) and exported (feed).
          additionalProperties:
            type: object
            additionalProperties: false
            required: [position, at]
            properties: {position: {type: string}, at: {type: string}}
        paths:
          type: array
          description: "Its source, its export and each of its lanes, by the newest heartbeat that came through."
          items:
            type: object
            additionalProperties: false
            required: [path, every_ms, age_ms, overdue]
            properties:
              path: {type: string, description: "source, export, lane-0, …"}
              every_ms: {type: integer, minimum: 0, description: A heartbeat is sent so often.}
              age_ms: {type: integer, minimum: 0, description: "Since the newest that arrived was sent; without one, since the path is there."}
              overdue: {type: boolean, description: Three were missed.}
              sent: {$ref: "#/components/schemas/Time"}
              arrived: {$ref: "#/components/schemas/Time"}
              delay_ms: {type: integer, minimum: 0, description: From end to end.}
              reached: {type: string, enum: [counterpart, lane], description: "How far: the kind may have no question that changes nothing."}
              breaker: {type: string, enum: [closed, open], description: "open: the lane leaves the counterpart alone for a while."}
              trouble: {type: string, description: "With the counterpart, when it began."}
        in: {$ref: "#/components/schemas/AdapterDirection"}
        out: {$ref: "#/components/schemas/AdapterDirection"}
        complete: {type: boolean, description: "false: there is more than was counted."}
    PausedBy: {type: string, enum: [restore], description: "It rests since a restore; without this member people paused it."}
    Service:
      type: object
      additionalProperties: false
      required: [service, kind, placement, state, node, epoch, paused, candidates]
      properties:
        service: {type: string}
        kind: {type: string}
        placement: {type: string, enum: [one, each], description: "one: on one node at a time; each: on every node that has it."}
        state: {type: string, description: "running, starting, failed, not started, not answering, paused, waiting (nobody runs it), not defined."}
        detail: {type: string, description: Why it ended last.}
        node: {type: [integer, "null"], description: "That runs it, with placement one."}
        epoch: {type: integer, description: "Counts its places; what an earlier one commits is refused."}
        paused: {type: boolean}
        paused_by: {$ref: "#/components/schemas/PausedBy"}
        prefer: {type: integer}
        since: {$ref: "#/components/schemas/Time"}
        candidates:
          type: array
          description: The nodes that could run it.
          items:
            type: object
            additionalProperties: false
            required: [node, hash, draining]
            properties:
              node: {type: integer}
              hash: {type: string, description: Of its definition there.}
              draining: {type: boolean}
              state: {type: string, description: "How it does there; without it, it does not run."}
              detail: {type: string}
        mistakes:
          type: array
          description: What is wrong with its file, by node.
          items:
            type: object
            additionalProperties: false
            required: [node, mistake]
            properties:
              node: {type: integer}
              mistake: {type: string}
    ServicePage:
      type: object
      additionalProperties: false
      required: [services, next]
      properties:
        services: {type: array, items: {$ref: "#/components/schemas/Service"}}
        next: {$ref: "#/components/schemas/Next"}
    UpgradeView:
      type: object
      additionalProperties: false
      required: [upgrade, nodes]
      properties:
        upgrade:
          type: [object, "null"]
          description: "null: there was none."
          additionalProperties: false
          required: [number, from, to, state, order, moved, watch_ms, paused, since]
          properties:
            number: {type: integer, description: Another one for each upgrade.}
            from: {type: string}
            to: {type: string}
            state:
              type: string
              enum: [checking, rehearsing, lowering, moving, soaking, finalizing, returning, ended]
              description: "lowering and finalizing: the cluster goes to another version."
            order: {type: array, items: {type: integer}, description: The nodes; the first ones go first.}
            moved: {type: integer, description: "So many of them run `to`, or are on the way."}
            watch_ms: {type: integer}
            paused: {type: boolean}
            rehearse: {type: boolean, description: "The next node has `to` apply a copy of its log first."}
            shadow_reads: {type: boolean, description: "Nodes that run `to` must answer reads as the last one does."}
            compare: {type: boolean, description: "How long reads and writes take, too."}
            accept_gap: {type: boolean}
            accept_loss: {type: boolean}
            since: {$ref: "#/components/schemas/Time"}
            why: {type: string, description: "Why it returns, waits, or did not happen."}
            asked_by: {type: string}
        nodes:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [node, release, installed, ready_since]
            properties:
              node: {type: integer}
              release: {type: string, description: That it runs.}
              installed: {type: array, items: {type: string}}
              ready_since: {type: [string, "null"], description: "With this release; null: it is not ready."}
              stored: {type: integer, description: The newest version of the cluster that its data have.}
              lost_starts: {type: integer, description: "How often this release ended by itself, while it is tried."}
              failed: {type: string, description: The last release that was taken back here.}
              why: {type: string}
              answered: {type: integer, description: The number of the upgrade whose release was asked whether it would start.}
              rehearsed: {type: integer, description: The number of the upgrade whose release has had its rehearsal here.}
              problem: {type: string, description: "Why it would not start, or what it did wrongly there."}
              differs: {type: string, description: "How another node answered a read, and this one did not."}
              windows:
                type: array
                description: What the node's own requests took while an upgrade is under way.
                items:
                  type: object
                  additionalProperties: false
                  required: [number, release, read_us, write_us, leads]
                  properties:
                    number: {type: integer, description: The same on all nodes for the same time.}
                    release: {type: string}
                    read_us: {type: integer, description: Median in microseconds.}
                    write_us: {type: integer}
                    leads: {type: boolean, description: Such a node answers sooner.}
                    memory_kib: {type: integer, description: Without pages of files.}
    Backup:
      type: object
      additionalProperties: false
      required: [service, state, node, behind]
      properties:
        service: {type: string}
        state: {type: string, description: As that of the service.}
        detail: {type: string, description: Why the service ended last.}
        node: {type: [integer, "null"], description: That runs it.}
        cluster: {type: string, description: The folder in the repository.}
        repository: {type: string}
        restorable_until: {$ref: "#/components/schemas/Time"}
        behind: {type: boolean, description: "true: something was written that is not saved yet."}
        entry: {type: integer, description: The last one of the log that is saved.}
        revision: {type: integer, description: The last commit that is saved.}
        at: {$ref: "#/components/schemas/Time"}
        full: {$ref: "#/components/schemas/BackupSet"}
        increment: {$ref: "#/components/schemas/BackupSet"}
        next_full: {$ref: "#/components/schemas/Time"}
        next_increment: {$ref: "#/components/schemas/Time"}
        running:
          type: object
          additionalProperties: false
          required: [what, since]
          properties:
            what: {type: string, enum: [full, increment]}
            since: {$ref: "#/components/schemas/Time"}
        problem: {type: string, description: Why the log or a set is not saved.}
        problem_since: {$ref: "#/components/schemas/Time"}
        hole:
          type: object
          description: Entries of the log that are lost to the repository; a full set closes the hole.
          additionalProperties: false
          required: [first, last, at]
          properties:
            first: {type: integer}
            last: {type: integer}
            at: {$ref: "#/components/schemas/Time"}
        request:
          type: object
          description: The last one that was asked for.
          additionalProperties: false
          required: [operation, what, state]
          properties:
            operation: {type: string}
            what: {type: string, enum: [full, increment]}
            state: {type: string, enum: [running, done, failed]}
            detail: {type: string, description: "The set, or why there is none."}
    BackupSet:
      type: object
      additionalProperties: false
      required: [set, entry, at]
      properties:
        set: {type: string}
        entry: {type: integer, description: The last one of the log that it shows.}
        at: {$ref: "#/components/schemas/Time"}
        seconds: {type: number, description: That it took.}
        bytes: {type: integer, description: In the repository.}
        records: {type: integer}
        revision: {type: integer, description: The last commit that it shows.}
    BackupPage:
      type: object
      additionalProperties: false
      required: [backups, next]
      properties:
        backups: {type: array, items: {$ref: "#/components/schemas/Backup"}}
        next: {$ref: "#/components/schemas/Next"}
    Drill:
      type: object
      additionalProperties: false
      required: [service, state, node]
      properties:
        service: {type: string}
        state: {type: string, description: As that of the service.}
        detail: {type: string, description: Why the service ended last.}
        node: {type: [integer, "null"], description: That runs it.}
        cluster: {type: string, description: The folder in the repository.}
        repository: {type: string}
        at: {$ref: "#/components/schemas/Time"}
        next: {$ref: "#/components/schemas/Time"}
        passed_at: {$ref: "#/components/schemas/Time"}
        last:
          type: object
          additionalProperties: false
          required: [at, passed]
          properties:
            at: {$ref: "#/components/schemas/Time"}
            passed: {type: boolean, description: Both could be restored and have the state hash that the nodes had.}
            problem: {type: string}
            newest: {$ref: "#/components/schemas/Rehearsal"}
            moment: {$ref: "#/components/schemas/Rehearsal"}
    Rehearsal:
      type: object
      description: The newest state, or a moment drawn at random, as it was restored.
      additionalProperties: false
      required: [set, entry, last_write, records, state_hash, seconds]
      properties:
        set: {type: string, description: That it began with.}
        entry: {type: integer}
        last_write: {$ref: "#/components/schemas/Time"}
        records: {type: integer}
        state_hash: {type: string}
        seconds: {type: number, description: That it took.}
    DrillPage:
      type: object
      additionalProperties: false
      required: [drills, next]
      properties:
        drills: {type: array, items: {$ref: "#/components/schemas/Drill"}}
        next: {$ref: "#/components/schemas/Next"}
    AdapterPage:
      type: object
      additionalProperties: false
      required: [adapters, next]
      properties:
        adapters: {type: array, items: {$ref: "#/components/schemas/Adapter"}}
        next: {$ref: "#/components/schemas/Next"}
    AskedCommand:
      type: object
      additionalProperties: false
      required: [adapter, command, operation, revision]
      properties:
        adapter: {type: string}
        command: {type: string}
        operation: {type: string}
        revision: {$ref: "#/components/schemas/Revision"}
    Letter:
      type: object
      required: [letter, adapter, direction, id, class, reason, state, revision]
      properties:
        letter: {type: string, description: The name of the letter in paths.}
        adapter: {type: string}
        direction: {type: string, enum: [in, out, export], description: "export: a change that the mapping refused to make effects of."}
        id: {type: string, description: "The message's id; of an effect: its key."}
        version: {type: string}
        type: {type: string}
        subject: {type: string}
        trace: {type: string}
        class: {type: string}
        reason: {type: string}
        body: {type: string, description: "As it came, or as it was edited. Only the beginning if there is a body_hash."}
        body_bytes: {type: integer, description: "Of the whole body; in lists, and where only the beginning is kept."}
        body_hash: {type: string, description: "Of the whole body, which was too large to be kept: the letter cannot be edited or replayed, a backfill reads it again."}
        content_type: {type: string}
        mapping: {type: string}
        attempts: {type: integer}
        first: {type: string}
        last: {type: string}
        state: {type: string, enum: [parked, replay, released, resolved, discarded], description: "replay: asked to be tried again; released: its effect is on its way, the letter stays until the receipt."}
        edited: {type: boolean}
        revision: {type: integer, description: Of the body.}
    LetterPage:
      type: object
      additionalProperties: false
      required: [letters, next]
      properties:
        letters: {type: array, items: {$ref: "#/components/schemas/Letter"}}
        next: {$ref: "#/components/schemas/Next"}
    Reconciliation:
      type: object
      required: [adapter, name, compared, equal, pending, open, passed]
      properties:
        adapter: {type: string}
        name: {type: string}
        cut: {type: string, description: What changed until then was judged.}
        verified_through: {type: string, description: Everything up to then agreed.}
        compared: {type: integer, description: equal + pending + open + explained}
        equal: {type: integer}
        pending: {type: integer, description: "Differs, and is on its way or parked."}
        open: {type: integer}
        explained: {type: integer}
        accuracy: {type: string, pattern: "^(1|0\\.[0-9]+)$", description: equal / compared}
        last_run: {type: string}
        passed: {type: boolean}
        every_ms: {type: integer}
        detail: {type: string, description: Why the last run could not be made.}
    ReconciliationPage:
      type: object
      additionalProperties: false
      required: [reconciliations, next]
      properties:
        reconciliations: {type: array, items: {$ref: "#/components/schemas/Reconciliation"}}
        next: {$ref: "#/components/schemas/Next"}
    Discrepancy:
      type: object
      required: [adapter, name, key, kind, fields, first, last, state]
      properties:
        adapter: {type: string}
        name: {type: string, description: Of the reconciliation.}
        key: {type: string, description: "Of the record; of a balance: its dimensions, joined by slashes."}
        id: {type: string, description: The counterpart's own name of it.}
        kind: {type: string, enum: [missing_here, missing_there, differs, unexpected]}
        fields:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [pointer, here, there]
            properties: {pointer: {type: string}, here: {}, there: {}}
        first: {type: string}
        last: {type: string}
        state: {type: string, enum: [open, explained, resolved]}
        explained_by: {type: string}
        explained_at: {$ref: "#/components/schemas/Time"}
        explanation: {type: string}
    DiscrepancyPage:
      type: object
      additionalProperties: false
      required: [discrepancies, next]
      properties:
        discrepancies: {type: array, items: {$ref: "#/components/schemas/Discrepancy"}}
        next: {$ref: "#/components/schemas/Next"}
    Story:
      type: object
      additionalProperties: false
      required: [key, complete, events]
      properties:
        key: {type: string}
        complete: {type: boolean, description: "false: there is more than is told."}
        events:
          type: array
          items:
            type: object
            required: [time, what]
            properties:
              time: {type: string}
              what: {type: string, enum: [received, written, deleted, intended, sent, acknowledged, refused, parked, resolved, discarded]}
              adapter: {type: string}
              type: {type: string}
              subject: {type: string}
              collection: {type: string}
              key: {type: string}
              effect: {type: string}
              letter: {type: string}
              receipt: {description: "Of an acknowledged effect: what the counterpart answered."}
              detail: {type: string}

    Collection:
      type: object
      required: [name, version, revision, declaration, records, tombstones, bytes, indexes]
      additionalProperties: false
      properties:
        name: {type: string}
        version: {$ref: "#/components/schemas/Version"}
        revision: {$ref: "#/components/schemas/Revision"}
        declaration: {$ref: "#/components/schemas/Declaration"}
        records: {type: integer, description: Live ones.}
        tombstones: {type: integer}
        bytes: {type: integer, description: Of the values of live records.}
        indexes:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [name, ready]
            properties: {name: {type: string}, ready: {type: boolean}}
    CollectionPage:
      type: object
      required: [collections, next]
      additionalProperties: false
      properties:
        collections: {type: array, items: {$ref: "#/components/schemas/Collection"}}
        next: {$ref: "#/components/schemas/Next"}

    Written:
      type: object
      required: [version, revision, created, operation]
      additionalProperties: false
      properties:
        version: {$ref: "#/components/schemas/Version"}
        revision: {$ref: "#/components/schemas/Revision"}
        created: {type: boolean}
        operation: {type: string}
      examples: [{version: 2, revision: 17, created: false, operation: op-1}]

    Record:
      type: object
      required: [key, version, revision, value]
      additionalProperties: false
      properties:
        key: {type: string}
        version: {$ref: "#/components/schemas/Version"}
        revision: {$ref: "#/components/schemas/Revision"}
        value: {}
    RecordPage:
      type: object
      required: [records, next]
      additionalProperties: false
      properties:
        records: {type: array, items: {$ref: "#/components/schemas/Record"}}
        next: {$ref: "#/components/schemas/Next"}

    HistoryPage:
      type: object
      required: [versions, next]
      additionalProperties: false
      properties:
        versions:
          type: array
          items:
            type: object
            required: [version, revision, time, type]
            additionalProperties: false
            properties:
              version: {$ref: "#/components/schemas/Version"}
              revision: {$ref: "#/components/schemas/Revision"}
              time: {$ref: "#/components/schemas/Time"}
              type: {type: string, enum: [put, delete]}
              value: {description: Not with delete.}
        next: {type: [integer, "null"], description: "`before` of the next page; null: this was the last."}

    EntryBody:
      description: A quantity that goes from one end to another. A dimension stands at the top for both ends, or in each of them.
      type: object
      required: [quantity, from, to]
      properties:
        quantity: {oneOf: [{$ref: "#/components/schemas/Quantity"}, {type: number}], description: "Greater than 0, at most as many digits behind the point as the scale."}
        from: {$ref: "#/components/schemas/Dimensions"}
        to: {$ref: "#/components/schemas/Dimensions"}
        reverses: {type: string, description: Id of the entry that this one undoes exactly.}
        data: {description: Any JSON value.}
      additionalProperties: {type: string}
    NewEntry:
      description: As EntryBody, with its id.
      type: object
      required: [id, quantity, from, to]
      properties:
        id: {type: string, description: "Given by the caller; what makes the posting happen once."}
        quantity: {oneOf: [{$ref: "#/components/schemas/Quantity"}, {type: number}]}
        from: {$ref: "#/components/schemas/Dimensions"}
        to: {$ref: "#/components/schemas/Dimensions"}
        reverses: {type: string}
        data: {}
      additionalProperties: {type: string}
    Posted:
      type: object
      required: [revision, operation, results]
      additionalProperties: false
      properties:
        revision: {type: integer, description: "Of the commit; 0 when all entries were there already."}
        operation: {type: string}
        results:
          type: array
          items:
            type: object
            required: [id, created]
            additionalProperties: false
            properties:
              id: {type: string}
              created: {type: boolean, description: "false: it was there already, with the same content."}
    EntryPage:
      type: object
      required: [entries, next]
      additionalProperties: false
      properties:
        entries:
          type: array
          items:
            type: object
            required: [id, revision, time, entry]
            additionalProperties: false
            properties:
              id: {type: string}
              revision: {$ref: "#/components/schemas/Revision"}
              time: {$ref: "#/components/schemas/Time"}
              entry: {$ref: "#/components/schemas/EntryBody"}
        next: {$ref: "#/components/schemas/Next"}
    BalancePage:
      type: object
      required: [balances, next]
      additionalProperties: false
      properties:
        balances:
          type: array
          items:
            type: object
            description: "The dimensions that are kept, each a member, and:"
            required: [quantity, revision]
            properties:
              quantity: {$ref: "#/components/schemas/Quantity"}
              revision: {type: integer, description: "Of the last change; of a sum, the newest of its parts."}
            additionalProperties: {type: string}
        next: {$ref: "#/components/schemas/Next"}

    RecordCondition:
      type: object
      required: [collection, key]
      additionalProperties: false
      description: All given parts must hold; at least one is given.
      properties:
        collection: {type: string}
        key: {type: string}
        version: {type: integer, minimum: 1, description: It exists with this version.}
        exists: {const: true}
        absent: {const: true}
        fields:
          type: array
          minItems: 1
          maxItems: 16
          items:
            type: object
            required: [pointer, equals]
            additionalProperties: false
            properties:
              pointer: {type: string}
              equals: {description: "Compared as JSON: 1.0 equals 1."}
    BalanceCondition:
      type: object
      required: [ledger, at, at_least]
      additionalProperties: false
      properties:
        ledger: {type: string}
        at: {$ref: "#/components/schemas/Dimensions"}
        at_least: {oneOf: [{$ref: "#/components/schemas/Quantity"}, {type: number}]}
    Condition:
      oneOf:
        - $ref: "#/components/schemas/RecordCondition"
        - $ref: "#/components/schemas/BalanceCondition"
    RecordValue:
      type: object
      required: [collection, key, value]
      additionalProperties: false
      properties: {collection: {type: string}, key: {type: string}, value: {}}
    RecordName:
      type: object
      required: [collection, key]
      additionalProperties: false
      properties: {collection: {type: string}, key: {type: string}}
    LedgerPost:
      type: object
      required: [collection, id, entry]
      additionalProperties: false
      properties: {collection: {type: string}, id: {type: string}, entry: {$ref: "#/components/schemas/EntryBody"}}
    Write:
      description: One of put, patch, delete, post.
      type: object
      minProperties: 1
      maxProperties: 1
      additionalProperties: false
      properties:
        put: {$ref: "#/components/schemas/RecordValue"}
        patch: {$ref: "#/components/schemas/RecordValue"}
        delete: {$ref: "#/components/schemas/RecordName"}
        post: {$ref: "#/components/schemas/LedgerPost"}
    Transaction:
      type: object
      required: [operations]
      additionalProperties: false
      properties:
        conditions: {type: array, maxItems: 256, items: {$ref: "#/components/schemas/Condition"}}
        operations: {type: array, minItems: 1, maxItems: 256, items: {$ref: "#/components/schemas/Write"}}
    TransactionResult:
      type: object
      required: [revision, operation, results]
      additionalProperties: false
      properties:
        revision: {type: integer, description: "Of the commit; 0 when nothing changed."}
        operation: {type: string}
        results: {type: array, items: {$ref: "#/components/schemas/WriteResult"}}
    WriteResult:
      type: object
      required: [version, created, changed]
      additionalProperties: false
      properties:
        version: {$ref: "#/components/schemas/Version"}
        created: {type: boolean}
        changed: {type: boolean, description: "false: it was so already."}

    Batch:
      type: object
      required: [operations]
      additionalProperties: false
      properties:
        operations:
          type: array
          minItems: 1
          maxItems: 1000
          items:
            type: object
            additionalProperties: false
            description: One of put, patch, delete, post, and what belongs to it.
            properties:
              put: {$ref: "#/components/schemas/RecordValue"}
              patch: {$ref: "#/components/schemas/RecordValue"}
              delete: {$ref: "#/components/schemas/RecordName"}
              post: {$ref: "#/components/schemas/LedgerPost"}
              conditions: {type: array, maxItems: 256, items: {$ref: "#/components/schemas/Condition"}}
              operation: {type: string, minLength: 1, maxLength: 128, description: The operation id.}
    BatchResult:
      type: object
      required: [outcomes]
      additionalProperties: false
      properties:
        outcomes:
          type: array
          items:
            type: object
            required: [status, operation]
            additionalProperties: false
            properties:
              status: {type: integer, description: As the single request would have been answered with.}
              operation: {type: string}
              version: {$ref: "#/components/schemas/Version"}
              revision: {$ref: "#/components/schemas/Revision"}
              created: {type: boolean}
              changed: {type: boolean}
              problem: {$ref: "#/components/schemas/Problem"}

    Change:
      type: object
      required: [revision, position, of, collection, key, type, version, time, operation]
      additionalProperties: false
      properties:
        revision: {$ref: "#/components/schemas/Revision"}
        position: {type: integer, minimum: 0, description: "Among those changes of the commit that this feed shows."}
        of: {type: integer, minimum: 1}
        collection: {type: string}
        key: {type: string}
        type: {type: string, enum: [put, delete]}
        version: {$ref: "#/components/schemas/Version"}
        time: {$ref: "#/components/schemas/Time"}
        operation: {type: string}
        value: {description: "The value that this change made; not with delete."}
    ChangePage:
      type: object
      required: [changes, next]
      additionalProperties: false
      properties:
        changes: {type: array, items: {$ref: "#/components/schemas/Change"}}
        next: {type: integer, description: "`after` of the next request."}

    Operation:
      type: object
      required: [operation, state]
      additionalProperties: false
      properties:
        operation: {type: string}
        state: {type: string, enum: [committed, refused, fenced]}
        revision: {type: integer, description: "committed: of the commit; 0 when nothing changed."}
        results: {type: array, items: {$ref: "#/components/schemas/WriteResult"}, description: "committed: one for each write. Left out where the token has no grant for all that changed."}
        error: {type: string, description: "refused: name of the error."}
        detail: {type: string, description: "refused: what was wrong. Left out for a token with a grant."}
        time: {$ref: "#/components/schemas/Time"}

    NewMember:
      type: object
      additionalProperties: false
      required: [id, incarnation, peer_address, api_address]
      properties:
        id: {type: integer, minimum: 1, maximum: 65535}
        incarnation: {type: string, description: "Of the new node's data directory: GET /v1/cluster of the new node shows it."}
        peer_address: {type: string}
        api_address: {type: string}
    AdminResult:
      type: object
      required: [result]
      additionalProperties: false
      properties: {result: {type: string, description: "What was done, for people."}}
    Member:
      type: object
      required: [id, incarnation, role, peer_address, api_address, connected, match, applied, release, protocol, clock_offset_ms, cluster_version_max]
      additionalProperties: false
      properties:
        id: {type: integer}
        incarnation: {type: string, description: "64 bits, decimal."}
        role: {type: string, enum: [voter, learner]}
        peer_address: {type: string}
        api_address: {type: string}
        connected: {type: boolean}
        match: {type: integer, description: "As the leader sees it; 0 elsewhere."}
        applied: {type: integer}
        release: {type: string, description: "Empty while there was no link to it."}
        protocol: {type: integer, description: "Version spoken with it; 0: no link."}
        clock_offset_ms: {type: integer, description: Its wall clock minus this node's.}
        cluster_version_max: {type: integer, description: The newest version of the cluster that its release can apply.}
    Cluster:
      type: object
      required: [cluster, formed, node, incarnation, role, leader, term, commit, applied, revision, cluster_version, cluster_version_stored, checked_index, hashes_agree, quarantined, draining, release, disk_free_bytes, disk_total_bytes, disk_low, fsync_ms, log_bytes, record_bytes, apply_lag, queue_depth, peer_certificate_expires, api_certificate_expires, members, actors, log_holds]
      additionalProperties: false
      properties:
        cluster: {type: string}
        formed: {type: boolean}
        node: {type: integer}
        incarnation: {type: string}
        role: {type: string}
        leader: {type: [integer, "null"]}
        term: {type: integer}
        commit: {type: integer}
        applied: {type: integer}
        revision: {type: integer}
        cluster_version: {type: integer, description: Decides what may be written.}
        cluster_version_stored: {type: integer, description: "The newest version of which anything may be left in this node's records or log: releases that know it can start there."}
        checked_index: {type: integer, description: Newest index at which the state hashes of a majority were compared.}
        hashes_agree: {type: boolean}
        quarantined: {type: boolean}
        draining: {type: boolean}
        release: {type: string, description: Of this node.}
        disk_free_bytes: {type: integer}
        disk_total_bytes: {type: integer, description: Of the data directory's file system.}
        disk_low: {type: boolean}
        fsync_ms: {type: number, description: Slowest durable write of the log in the last second.}
        log_bytes: {type: integer}
        record_bytes: {type: integer}
        apply_lag: {type: integer, description: Committed entries that are not applied here yet.}
        queue_depth: {type: integer, description: Requests that wait in this node.}
        peer_certificate_expires: {type: [string, "null"]}
        api_certificate_expires: {type: [string, "null"]}
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
        actors:
          type: array
          description: "Of this node, in the order of their start; then its services."
          items:
            type: object
            required: [name, state, restarts, last_end]
            additionalProperties: false
            properties:
              name: {type: string}
              state: {type: string, description: "running, stopped, stopping or ended; of a service also starting, failed, not started, not answering."}
              restarts: {type: integer, description: Since the node started.}
              last_end: {type: string, description: "Why it last ended; empty if it never did."}
        log_holds:
          type: array
          description: Who keeps the log of this node from an entry on.
          items:
            type: object
            required: [name, from]
            additionalProperties: false
            properties:
              name: {type: string}
              from: {type: integer}
    Checks:
      type: object
      required: [status, checks]
      additionalProperties: false
      properties:
        status: {type: string, enum: [ok, failing]}
        checks:
          type: array
          items:
            type: object
            required: [name, ok, detail]
            additionalProperties: false
            properties: {name: {type: string}, ok: {type: boolean}, detail: {type: string}}

    Role: {type: string, enum: [reader, writer, operator, admin]}
    NewToken:
      type: object
      required: [name, role]
      additionalProperties: false
      properties:
        name: {type: string, minLength: 1, maxLength: 64, description: "Whose it is; in the audit trail."}
        role: {$ref: "#/components/schemas/Role"}
        collections: {type: array, minItems: 1, maxItems: 64, items: {type: string, pattern: "^[a-z0-9_-]*\\*?$"}, description: "Only these, or beginnings of names (wms-*). Without it: all."}
        expires: {oneOf: [{type: string, format: date-time}, {type: "null"}], description: UTC (2036-01-01T00:00:00Z); null or absent for never.}
    Token:
      type: object
      required: [id, name, role, created, expires]
      additionalProperties: false
      properties:
        id: {type: string}
        name: {type: string}
        role: {$ref: "#/components/schemas/Role"}
        collections: {type: array, items: {type: string}}
        created: {$ref: "#/components/schemas/Time"}
        expires: {type: [string, "null"]}
    TokenPage:
      type: object
      required: [tokens, next]
      additionalProperties: false
      properties:
        tokens: {type: array, items: {$ref: "#/components/schemas/Token"}}
        next: {$ref: "#/components/schemas/Next"}
    MadeToken:
      type: object
      required: [id, token, name, role, created, expires, operation, revision]
      additionalProperties: false
      properties:
        id: {type: string}
        token: {type: string, pattern: "^mst_[a-z0-9]{8}_[A-Za-z0-9_-]{43}$", description: Keep it; it is not shown again.}
        name: {type: string}
        role: {$ref: "#/components/schemas/Role"}
        collections: {type: array, items: {type: string}}
        created: {$ref: "#/components/schemas/Time"}
        expires: {type: [string, "null"]}
        operation: {type: string}
        revision: {$ref: "#/components/schemas/Revision"}

    ErrorKind:
      type: object
      required: [type, title, status, exit_code, retry_soon]
      additionalProperties: false
      properties:
        type: {type: string}
        title: {type: string}
        status: {type: integer}
        exit_code: {type: integer, description: Of the tool.}
        retry_soon: {type: boolean}
