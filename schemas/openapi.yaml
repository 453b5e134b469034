# The HTTP API of every node, for programs; docs/api.md tells it to people. The build makes the JSON of it that a node
# serves at /v1/openapi.json. tests/unit/api compares it with the routes, sends every example to the handlers and checks their answers
# against the schemas here; tests/system/openapi has it judged by an independent validator.
#
# x-role: the role that a request needs (open: none). Parameters with an `example` are what those tests put in.
#
# Two forms exist for generated clients, and tests/system/openapi/generator_rules.py demands them:
#   {type: [T, "null"], not: {type: "null"}}           An optional T that is never null. Otherwise, C# sends 0 or false for an unset field.
#   {oneOf: [{not: {type: "null"}}, {type: "null"}]}   Any JSON value. Otherwise, C# rejects null.
openapi: 3.1.0
info:
  title: Mainstay
  version: 0.10.0
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: >-
    You can send any request, including a write, to any node. Errors are problem documents (RFC 9457). The API rejects unknown query
    parameters and unknown fields in request bodies. Every response that reads records has a Mainstay-Session header, which you can send
    with the next read when you use level=session. If you send Accept-Encoding: gzip, list pages of 16 KiB or more are compressed.
servers:
  - {url: "http://127.0.0.1:7400", description: Any node of the cluster.}
security: [{bearer: []}]
tags:
  - {name: collections, description: Declare collections with their schemas and indexes.}
  - {name: records, description: Read and write JSON documents.}
  - {name: ledgers, description: Post immutable ledger entries and read balances.}
  - {name: answers, description: "Ask about stock, orders and lots, and find records by number."}
  - {name: transactions, description: Send several writes in one request.}
  - {name: actors, description: Call and inspect durable actors.}
  - {name: changes, description: Read committed changes in order.}
  - {name: operations, description: Look up the outcome of a write.}
  - {name: cluster, description: Manage nodes and cluster membership.}
  - {name: regions, description: "Pair two regions, move their homes and settle their conflicts."}
  - {name: services, description: Manage the services that the cluster runs.}
  - {name: backups, description: "Monitor and start backups, and view restore drills."}
  - {name: flows, description: "Manage the adapters, dead letters and reconciliations of the integration hub."}
  - {name: tokens, description: Create and revoke access tokens.}
  - {name: monitoring, description: "Read the availability report, the metric history and recent events."}
  - {name: health, description: Check the health of a node and read its metrics.}
  - {name: documents, description: Read the API description and the error types.}

paths:
  /v1/collections:
    get:
      operationId: listCollections
      summary: List the declared collections
      description: Lists the collections that the token can read. The system collections (_collections, _tokens, _audit) are not listed.
      tags: [collections]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string, maxLength: 64}, description: Start the page after this collection name.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of collections, sorted by name.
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
        Repeating the same declaration succeeds and changes nothing. The kind, dimensions and scale cannot change after the collection has
        records. A new schema applies only to later writes. A new index is built in the background. Stored settings and indexes that
        the declaration omits stay. A setting is removed only by `null`, here or in a patch, and an index by the pointer `null`. A
        writer may send a declaration or patch that changes nothing.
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
    patch:
      operationId: patchCollection
      summary: Change some fields of a declaration
      description: >-
        The body is a JSON merge patch (RFC 7396) of the declaration, in which `null` restores a default. `indexes` is either an array that
        replaces all indexes, or an object that maps index names to pointers, or to `null` to remove an index. A concurrent change is never
        overwritten. Before cluster version 6, it can make the patch fail with 412.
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
          application/merge-patch+json:
            schema: {type: object}
            examples:
              history: {summary: Keep one year of history, value: {retention: {history_hours: 8760}}}
              index: {summary: Add one index, value: {indexes: {by-route: /route}}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: getCollection
      summary: Get the declaration and size of a collection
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
      summary: List records by key or by index
      description: >-
        Without `index`, lists the records whose key starts with `prefix`, sorted by key. With `index`, lists the records whose indexed
        value equals `value` or lies between `from` and `to` (both inclusive). These records are sorted by value and then by key. The order
        of values is null, false, true, numbers, and strings by code point. Each page is a consistent snapshot, but the data can change
        between pages. While the index is being built, the request fails with `not_ready`. A range with one bound stays within the bound's
        type. Bounds that do not fit the stored values get status 400.
      tags: [records]
      x-role: reader
      parameters:
        - {name: prefix, in: query, schema: {type: string}, description: Return only keys that start with this prefix., example: A-}
        - name: index
          in: query
          schema: {type: string}
          description: The name of a declared index. You cannot combine it with `prefix`.
        - {name: from, in: query, schema: {type: string}, description: "The lowest indexed value to return (inclusive), as a JSON scalar or
            plain text, for example 10, true, \"10\" or ACME. Requires `index`."}
        - {name: to, in: query, schema: {type: string}, description: "The highest indexed value to return (inclusive), in the same format as
            `from`. Requires `index`."}
        - {name: value, in: query, schema: {type: string}, description: "Return only records with this indexed value. A number or a
            boolean also finds the text that spells it. Requires `index`."}
        - {name: authors, in: query, schema: {type: boolean}, description: Include the author of each record.}
        - {name: deleted, in: query, schema: {type: boolean}, description: "List the deleted records that are still in the history, instead
            of the live records. A page can be empty and still have a next page."}
        - {name: where, in: query, schema: {type: object, additionalProperties: {type: string}}, style: deepObject, explode: true,
           description: "Required values by JSON pointer, as in where[/lines/*/item]=A. A page can be empty and still have a next page."}
        - {name: count, in: query, schema: {type: boolean}, description: "Count the whole list instead of returning a page."}
        - $ref: "#/components/parameters/format"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of results.
          headers:
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Complete: {$ref: "#/components/headers/Mainstay-Complete"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/RecordPage"}}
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
        - $ref: "#/components/parameters/Mainstay-Note"
        - $ref: "#/components/parameters/If-Match"
        - $ref: "#/components/parameters/If-None-Match"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        description: One JSON value of at most 1 MiB. It is stored byte for byte.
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
      summary: Read the current or an earlier version of a record
      tags: [records]
      x-role: reader
      parameters:
        - {name: revision, in: query, schema: {type: integer, format: int64, minimum: 1},
            description: Return the record as it was at this revision.}
        - {name: at, in: query, schema: {$ref: "#/components/schemas/QueryTime"},
            description: "Return the record as it was at this time. Fails with
            `conflict` if the clocks were wrong at that time."}
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/If-Match"
        - $ref: "#/components/parameters/If-None-Match"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The value, exactly as it was written.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
            Mainstay-Author: {schema: {type: string}, description: "The version's `Author` as JSON, if it is known."}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {oneOf: [{not: {type: "null"}}, {type: "null"}]}}}
        "304":
          description: The current version matches If-None-Match.
          headers: {ETag: {$ref: "#/components/headers/ETag"}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "410": {$ref: "#/components/responses/Compacted"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: patchRecord
      summary: Update a document with a JSON merge patch (RFC 7396)
      description: Each field of the patch replaces the same field of the document. A null value removes the field. The document must exist.
      tags: [records]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Note"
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
        - $ref: "#/components/parameters/Mainstay-Note"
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
      summary: List the retained versions of a record, newest first
      tags: [records]
      x-role: reader
      parameters:
        - {name: before, in: query, schema: {type: integer, format: int64, minimum: 1},
            description: "Return only versions written before this revision.
            Use `next` from the previous page."}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of versions, newest first.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/HistoryPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/collections/{collection}/records/{key}/restore:
    parameters:
      - $ref: "#/components/parameters/collection"
      - $ref: "#/components/parameters/key"
    post:
      operationId: restoreRecord
      summary: Restore an earlier version of a document
      description: >-
        Writes an earlier value from the cluster's history as a new version, byte for byte, and adds an entry to the audit trail. The
        request requires If-Match with the current version, or `If-None-Match: *` if the record is deleted. With `dry_run`, it needs
        neither, and returns both versions.
      tags: [records]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Note"
        - $ref: "#/components/parameters/If-Match"
        - $ref: "#/components/parameters/If-None-Match"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                revision: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 1,
                    description: Restore the value that the record had at this revision.}
                at: {type: [string, "null"], not: {type: "null"}, format: date-time,
                    description: "Restore the value that the record had at this time, instead."}
                state_only: {type: [boolean, "null"], not: {type: "null"}, const: true,
                    description: Restore an actor's state although its later turns had other effects.}
            examples:
              at a time: {value: {at: "2036-05-04T14:05:00Z"}}
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "201": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Compacted"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/collections/{collection}/entries:
    parameters:
      - $ref: "#/components/parameters/ledger"
    post:
      operationId: postEntries
      summary: Post one entry, or several as one transaction
      description: >-
        Posting the same ID with the same content again succeeds and changes nothing. The same ID with different content is rejected with
        `conflict`. Entries are immutable. To undo an entry, post a new entry with `reverses`. Balance limits (`never_below`) are checked
        after all entries of the request have been applied.
      tags: [ledgers]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Note"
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
      summary: List ledger entries by ID
      description: >-
        To list the entries behind a balance, add a parameter `dimensions[NAME]=VALUE` for each dimension to match. One page examines up to
        20,000 entries, so it can be empty and still have a next page.
      tags: [ledgers]
      x-role: reader
      parameters:
        - {name: prefix, in: query, schema: {type: string}, description: Return only IDs that start with this prefix.}
        - $ref: "#/components/parameters/format"
        - {name: authors, in: query, schema: {type: boolean}, description: Include the author of each entry.}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of entries, sorted by ID.
          headers:
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Complete: {$ref: "#/components/headers/Mainstay-Complete"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/EntryPage"}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/collections/{collection}/balances:
    parameters:
      - $ref: "#/components/parameters/ledger"
    get:
      operationId: listBalances
      summary: List or sum the balances of a ledger
      description: >-
        To filter the balances, use ?dimensions[item]=A&dimensions[location]=R1. The short form ?item=A&location=R1 works for every
        dimension that is not named by, after, limit or level. Zero balances are not stored or returned. A page can be empty and still
        have a `next` value. If `by` names other dimensions than the ledger's first ones, and `limit` is absent or 1000, the page holds all
        totals that fit into 4 MiB. A total that would add different units gets status 400.
      tags: [ledgers]
      x-role: reader
      parameters:
        - name: dimensions
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Dimensions"}
          description: Dimension names and the values to select.
        - {name: by, in: query, schema: {type: string}, description: "A comma-separated list of dimensions to group by. Balances are summed
            over the other dimensions.", example: "item,unit"}
        - $ref: "#/components/parameters/format"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of balances, sorted by the dimensions in their declared order.
          headers:
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Complete: {$ref: "#/components/headers/Mainstay-Complete"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/BalancePage"}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/stock:
    get:
      operationId: getStock
      summary: Get the stock on hand, now or in the past
      description: >-
        Sums a ledger without the locations of suppliers, customers, production, losses and transit. To filter by any dimension, add
        `dimensions[NAME]=VALUE`. The default deadline is 60 seconds.
      tags: [answers]
      x-role: reader
      parameters:
        - {name: item, in: query, schema: {type: string}, description: "Count only this item."}
        - {name: lot, in: query, schema: {type: string}, description: "Count only this lot."}
        - {name: location, in: query, schema: {type: string}, description: "Count only this location."}
        - {name: unit, in: query, schema: {type: string}, description: "Count only this unit."}
        - {name: by, in: query, schema: {type: string},
           description: "The dimensions to group by. The default is item,location. An item's units are merged only if one is negative."}
        - {name: units, in: query, schema: {type: string, enum: [base]}, description: "Convert all quantities to the item's own unit."}
        - {name: at, in: query, schema: {type: string}, description: "A month (2026-11), a day or a time. The stock is that at its end."}
        - {name: zone, in: query, schema: {type: string},
           description: "A time zone, such as Asia/Shanghai. It is required if `at` has no offset."}
        - {name: basis, in: query, schema: {type: string, enum: [business, commit]},
           description: "Whether an entry counts from its `data.time`, which is the default, or from its commit."}
        - {name: all, in: query, schema: {type: boolean}, description: "Include all locations."}
        - {name: entries, in: query, schema: {type: boolean}, description: "With `at`: also list the entries that count."}
        - {name: ledger, in: query, schema: {type: string}, example: stock, description: "The default is stock_moves."}
        - {name: names, in: query, schema: {type: boolean}, description: "Add columns with names to a CSV file."}
        - $ref: "#/components/parameters/format"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The answer.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Complete: {$ref: "#/components/headers/Mainstay-Complete"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/StockAnswer"}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/orders:
    get:
      operationId: listOrders
      summary: List sales orders with their progress
      description: >-
        Computes the progress from shipments and order responses. Orders are sorted by key. A CSV file has one row for each order line.
        The default deadline is 60 seconds.
      tags: [answers]
      x-role: reader
      parameters:
        - {name: customer, in: query, schema: {type: string}, description: "List only the orders of this customer."}
        - {name: open, in: query, schema: {type: boolean}, description: "Whether something is left to ship."}
        - {name: progress, in: query, schema: {type: string, enum: [unshipped, partial, unknown, shipped, closed, cancelled, draft]},
           description: "List only orders with this progress."}
        - {name: status, in: query, schema: {type: string}, description: "List only orders with this stored status."}
        - {name: item, in: query, schema: {type: string}, description: "List only orders with a line for this item."}
        - {name: from, in: query, schema: {type: string}, description: "The first order date."}
        - {name: to, in: query, schema: {type: string}, description: "The last order date."}
        - {name: names, in: query, schema: {type: boolean}, description: "Add columns with names to a CSV file."}
        - {name: key, in: query, schema: {type: string}, description: "List only the order with this key, and add its shipments."}
        - {name: overdue, in: query, schema: {type: boolean}, description: "Whether the order is open and was due before `today`."}
        - {name: today, in: query, schema: {type: string}, description: "The plant's date. The default is the date in UTC."}
        - {name: count, in: query, schema: {type: boolean}, description: "Return only the counts."}
        - {name: limit, in: query, schema: {type: integer, format: int64, minimum: 1, maximum: 1000},
           description: "The most orders to return. The default is all."}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/format"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The answer.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Complete: {$ref: "#/components/headers/Mainstay-Complete"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/OrdersAnswer"}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/recall:
    get:
      operationId: getRecall
      summary: List the shipments and customers that received a lot
      description: >-
        Includes all lots that were made of the lot, and shipments that have not left yet. The default deadline is 60 seconds.
      tags: [answers]
      x-role: reader
      parameters:
        - {name: lot, in: query, schema: {type: string}, required: true, example: L0, description: "The lot number."}
        - {name: item, in: query, schema: {type: string}, description: "The lot's item. The default is all items that have the number."}
        - {name: names, in: query, schema: {type: boolean}, description: "Add columns with names to a CSV file."}
        - $ref: "#/components/parameters/format"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The answer.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Complete: {$ref: "#/components/headers/Mainstay-Complete"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/RecallAnswer"}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/search:
    get:
      operationId: search
      summary: Find records by a business number
      description: >-
        Searches the keys, indexes, names, barcodes, lots, tracking numbers and dead letters that the token may read. Exact matches come
        first. The default deadline is 60 seconds.
      tags: [answers]
      x-role: reader
      parameters:
        - {name: q, in: query, schema: {type: string}, required: true, example: A-1, description: "The number to find."}
        - {name: limit, in: query, schema: {type: integer, format: int64, minimum: 1, maximum: 1000},
           description: "The most records per collection. The default is 20."}
        - {name: names, in: query, schema: {type: boolean}, description: "Add columns with names to a CSV file."}
        - $ref: "#/components/parameters/format"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The answer.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Complete: {$ref: "#/components/headers/Mainstay-Complete"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/SearchAnswer"}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/transactions:
    post:
      operationId: runTransaction
      summary: Apply several writes atomically, with optional conditions
      description: >-
        The conditions are checked first, against the state before the transaction. The operations then run in order. If a condition or an
        operation fails, nothing is written, and `pointer` in the error identifies the failed part, for example "/operations/2". Each record
        can appear in only one operation.
      tags: [transactions]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Note"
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
          description: The transaction was committed.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Node: {$ref: "#/components/headers/Mainstay-Node"}
            Mainstay-Leader: {$ref: "#/components/headers/Mainstay-Leader"}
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

  /v1/actors/{kind}/{key}/{method}:
    parameters:
      - $ref: "#/components/parameters/actor_kind"
      - $ref: "#/components/parameters/actor_key"
      - {name: method, in: path, required: true, schema: {type: string}, example: add, description: The name of the method.}
    post:
      operationId: callActor
      summary: Call an actor, or store a message for it
      description: >-
        Runs one turn, and returns the reply after the commit. A retry with the same idempotency key returns the same result. The key
        applies to this actor only, and /v1/operations can look it up or fence it. If the handler refuses the call or fails three times, the
        error is `conflict`. A retry of a failed call runs again if the code has changed. A grant in `calls` replaces the role.
      tags: [actors]
      x-role: writer
      parameters:
        - {name: Prefer, in: header, schema: {type: string}, description: "With `respond-async`, the node only stores the message."}
        - $ref: "#/components/parameters/Mainstay-Note"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema: {description: Any JSON value of at most 64 KiB. The default is null.}
            examples:
              add two: {value: {amount: 2}}
      responses:
        "200":
          description: The turn was committed.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
          content: {application/json: {schema: {oneOf: [{not: {type: "null"}}, {type: "null"}],
              description: "The handler's reply, or null."}}}
        "202":
          description: The message was stored. The body is an object with its `id`.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
            Location: {schema: {type: string}, description: The path at which the result will be.}
          content:
            # NSwag throws for a success whose type differs from that of 200. It ignores `if`, which is always true here.
            application/json: {schema: {if: {}, then: {type: object, required: [id], properties: {id: {type: string}}}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/actors/{kind}:
    parameters:
      - $ref: "#/components/parameters/actor_kind"
    delete:
      operationId: deleteActorKind
      summary: Delete all actors of a kind that no node defines any more
      description: >-
        Also deletes the receipts and the position in the change feed. Repeat the request while `more` is true.
      tags: [actors]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - {name: after, in: query, schema: {type: string}, description: The `after` of the previous response.}
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The progress, or with `dry_run` the amounts that would be deleted.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/ActorDeletion"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/actors/{kind}/{key}:
    parameters:
      - $ref: "#/components/parameters/actor_kind"
      - $ref: "#/components/parameters/actor_key"
    delete:
      operationId: deleteActor
      summary: Delete an actor's state, timers, messages and dead letters
      description: >-
        The receipts stay, so that a retried call does not run again. Repeat the request while `more` is true.
      tags: [actors]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The progress, or with `dry_run` the amounts that would be deleted.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/ActorDeletion"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: getActor
      summary: Read an actor's state, timers, messages and dead letters
      tags: [actors]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The actor. One that was never called has no state.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/Actor"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/actors/{kind}/{key}/calls/{id}:
    parameters:
      - $ref: "#/components/parameters/actor_kind"
      - $ref: "#/components/parameters/actor_key"
      - {name: id, in: path, required: true, schema: {type: string}, example: call-1, description: The idempotency key of the call.}
    get:
      operationId: getActorCall
      summary: Read the result of a call or message
      tags: [actors]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The call is stored.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/ActorCall"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/batch:
    post:
      operationId: runBatch
      summary: Send many independent writes in one request
      description: >-
        Each operation is a separate write with its own outcome and idempotency key. The key is the field `operation`, or by default
        "<Idempotency-Key>/<n>", where n counts from 0. The writes can be applied in any order. The response lists the outcomes in request
        order.
      tags: [transactions]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Note"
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
          description: The outcome of every write.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Node: {$ref: "#/components/headers/Mainstay-Node"}
            Mainstay-Leader: {$ref: "#/components/headers/Mainstay-Leader"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/BatchResult"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "413": {$ref: "#/components/responses/TooLarge"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/changes:
    get:
      operationId: watchChanges
      summary: Read the change feed
      description: >-
        Returns each change after revision `after` once and in order, for the declared collections that the token can read.


        The Accept header selects the format. application/json returns one page, and `wait` sets how long to wait for the first change.
        application/x-ndjson returns a stream of lines. text/event-stream returns server-sent events, where `id` is the revision and
        Last-Event-ID replaces `after`.


        A stream stays open until the client closes it or no change arrives for `wait` milliseconds. An idle stream sends a heartbeat with
        its current revision every 5 seconds.


        A commit is complete when `position` + 1 equals `of`. To resume, send the revision of the last complete commit as `after`. Also send
        the Mainstay-History header of the response as `history`, so that the node can detect a restored or recreated cluster.


        If the revision is no longer retained, the response is 410 with the fields `floor` and `snapshot`. To recover, read all pages at the
        paths in snapshot.records. Each page shows snapshot.revision or a later revision. Then resume the feed after snapshot.revision, and
        skip changes that are not newer than the records that you read. A stream reports this error in its last line ({"problem":…}) or its
        last event (event: problem).
      tags: [changes]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {oneOf: [{type: integer, format: int64, minimum: 0}, {const: now}], default: 0},
            description: "The last revision
            that you have processed. Use `now` to receive only new changes."}
        - {name: history, in: query, schema: {type: string, pattern: "^[0-9a-f]{32}$"}, description: "The Mainstay-History header of the
            response that `after` came from. If the cluster has been restored or recreated since then, the response is 410."}
        - {name: collection, in: query, schema: {type: string}, description: "A comma-separated list of collections to include. System
            collections are included only if you list them.", example: orders}
        - {name: wait, in: query, schema: {type: integer, format: int64, minimum: 0, maximum: 60000},
            description: "How long to wait for a change, in
            milliseconds."}
        - {name: limit, in: query, schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 1000},
            description: "The maximum number of
            changes in a page (application/json). A page always includes at least one complete commit, even if that exceeds the limit."}
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - {name: Last-Event-ID, in: header, schema: {type: string}, description: Replaces `after` for text/event-stream.}
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page or a stream of changes.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-History: {$ref: "#/components/headers/Mainstay-History"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/ChangePage"}}
            application/x-ndjson:
              schema: {type: string, description: "Each line is a Change or a heartbeat ({\"revision\":N,\"heartbeat\":true}). After an
                  error, the last line is {\"problem\":{…}}."}
            text/event-stream:
              schema: {type: string, description: "The data of each event is a Change. The last event of a commit has an `id`. Heartbeats
                  are comments with an `id`."}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "410": {$ref: "#/components/responses/Compacted"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/operations/{operation}:
    parameters:
      - $ref: "#/components/parameters/operation"
    get:
      operationId: getOperation
      summary: Get the outcome of a write
      description: >-
        This read is always linearizable. A 404 response means that the write has not been applied or is older than the retention window.
        The write may
        still be in transit. To make sure that it is never applied, fence it.
      tags: [operations]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The outcome of the write.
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
      summary: Fence a write so that it cannot be applied later
      description: >-
        The response gives the final outcome: `fenced` (the write will never be applied), `committed` or `refused`. You can safely repeat
        this request. It also covers calls of actors. A restricted token fences only its own collections and calls. If the write's
        outcome may have expired, the write is fenced, but the response is 409, because the outcome is unknown.
      tags: [operations]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The final outcome of the write.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster:
    get:
      operationId: getCluster
      summary: Get this node's view of the cluster state, leader and members
      tags: [cluster]
      x-role: reader
      responses:
        "200":
          description: The cluster status.
          content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/members:
    post:
      operationId: addMember
      summary: Add a node as a learner, which becomes a voter when it has caught up
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewMember"}
            examples:
              fourth: {value: {id: 4, incarnation: "77", peer_address: "node4:7401", api_address: "node4:7400"}}
      responses:
        "200": {$ref: "#/components/responses/DoneOrNodePlan"}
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
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/DoneOrNodePlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/members/{node}/promote:
    parameters:
      - $ref: "#/components/parameters/node"
    post:
      operationId: promoteMember
      summary: Promote a learner to voter
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/DoneOrNodePlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/transfer:
    post:
      operationId: transferLeadership
      summary: Transfer leadership to another node
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                to: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 1, maximum: 65535,
                    description: "The ID of the new leader. The default is the most up-to-date
                    voter."}
            examples:
              to node 2: {value: {to: 2}}
      responses:
        "200": {$ref: "#/components/responses/DoneOrNodePlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/time:
    get:
      operationId: getClusterTime
      summary: Show the cluster time and the effects of wrong clocks
      tags: [cluster]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The cluster time as this node knows it.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [time, confirmed, jump_ms, stored_time, stored_ahead_ms, retention_delay_ms, uncertain]
                properties:
                  time: {type: [string, "null"], description: "The cluster time, or null while the node knows too few clocks."}
                  confirmed: {type: boolean, description: Whether a majority of the voters' clocks has confirmed the time.}
                  jump_ms: {type: integer, format: int64,
                      description: "The size of the last jump of most clocks. It is 0 after 24 hours or a reset."}
                  stored_time: {type: [string, "null"], description: "The timestamp of the last write, or null if there was none."}
                  stored_ahead_ms: {type: integer, format: int64, description: "How far that timestamp is ahead of the cluster time, or 0."}
                  retention_delay_ms: {type: integer, format: int64,
                      description: How much later than usual data expires because of stops and jumps.}
                  uncertain:
                    type: array
                    description: The periods in which timestamps do not show reliably when a write happened.
                    items:
                      type: object
                      additionalProperties: false
                      required: [from, until]
                      properties:
                        from: {type: string, description: The start of the period.}
                        until: {type: [string, "null"], description: "The end of the period, or null if it has not ended."}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/time/reset:
    post:
      operationId: resetClusterTime
      summary: Set the stored time back to the time of the nodes' clocks
      description: Correct the clocks first. The reset also acknowledges a jump of the clocks.
      tags: [cluster]
      x-role: admin
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The time was reset.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/AdminResult"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/region:
    get:
      operationId: getRegion
      summary: Show the pair of regions, its link, its homes and its problems
      tags: [regions]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The status, as this region sees it.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/RegionStatus"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/region/unsent:
    get:
      operationId: listUnsentRecords
      summary: List this region's writes that the other region has not acknowledged
      description: >-
        The list has the newest version of each such record, including deletions, in the collections that the token may read. It stays
        available after the pairing has ended. A page may be empty although `next` is set. Declarations are listed in the collection
        `_collections`, and the IDs of revoked tokens in `_tokens`. An admin also sees new tokens there, without secrets or hashes.
      tags: [regions]
      x-role: reader
      parameters:
        - name: since
          in: query
          schema: {type: integer, format: int64, minimum: 0}
          description: >-
            List the writes after this revision, which must be in this region's history. The default is the last revision that the other
            region has acknowledged.
        - name: after
          in: query
          schema: {type: string}
          description: The value of `next` in the previous page.
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of records, sorted by collection and key.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [records, next]
                properties:
                  records:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [collection, key, revision, time]
                      properties:
                        collection: {type: string, description: The name of the collection.}
                        key: {type: string, description: "The key of the record, or the ID of a ledger entry."}
                        revision: {type: integer, format: int64, description: This region's revision of the write.}
                        time: {type: string, description: The time of the write.}
                        value: {oneOf: [{not: {type: "null"}}, {type: "null"}], description: The value. It is absent for a deletion.}
                        deleted: {type: boolean, description: True if the write was a deletion.}
                  may_lack_deletions: {type: boolean, description: True if deletions after `since` may have expired. Otherwise absent.}
                  next: {type: [string, "null"], description: "The value of `after` for the next page, or null on the last page."}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/region/duties:
    get:
      operationId: listRegionDuties
      summary: List the adapters and services that this region runs while it is the primary
      description: The other region reads this list to check that the work can move. Paused adapters and services are omitted.
      tags: [regions]
      x-role: region
      responses:
        "200":
          description: The list.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [duties]
                properties:
                  duties: {type: array, items: {type: string}, description: Each item is `adapter NAME` or `service NAME`.}
                  contents: {type: object, description: "For each duty, the hashes, the problem and the access tests that the nodes report."}
        default: {$ref: "#/components/responses/Problem"}

  /v1/region/changes:
    get:
      operationId: getRegionPage
      summary: Read a page of this region's commits for the other region
      description: >-
        The service `region` of the other region calls this route. An admin token works too, unless it is limited to collections.
      tags: [regions]
      x-role: region
      parameters:
        - name: after
          in: query
          required: true
          example: 0
          schema: {type: integer, format: int64, minimum: 0}
          description: The revision of this region that the caller has merged.
        - name: after_ms
          in: query
          schema: {type: integer, format: int64, minimum: 0, default: 0}
          description: The time of that revision in milliseconds, or 0 if it is unknown. The request fails if the revision has another time here.
        - name: pairing
          in: query
          schema: {type: string}
          description: The ID of the caller's pairing. The request fails if this region has another one.
        - name: bytes
          in: query
          schema: {type: integer, format: int64, minimum: 1, maximum: 1572864}
          description: The size at which the page ends. A page covers at least one commit.
        - name: wait_ms
          in: query
          schema: {type: integer, format: int64, minimum: 0, maximum: 120000, default: 0}
          description: How long to wait if this region has written nothing for the caller.
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The page, in the format of docs/formats/region-page.md.
          content: {application/x-mainstay-page: {schema: {type: string, format: binary}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Compacted"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/region/peer:
    post:
      operationId: addRegion
      summary: Pair this cluster with a second region
      description: >-
        This cluster becomes the primary region. The other region joins by restoring a newer backup.
      tags: [regions]
      x-role: admin
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [peer, this]
              properties:
                peer: {type: string, description: The name of the other region.}
                this: {type: string, description: The name of this region.}
                hold_ms: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 1000,
                    description: How long unacknowledged commits are kept. The default is 7 days.}
                lease_ms: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 1500, maximum: 600000,
                    description: The duration of the lease. The default is 15 s.}
                silence_ms: {type: [integer, "null"], not: {type: "null"}, format: int64,
                    description: The silence before a take-over. It is 30 s by default and at least twice the lease.}
            examples: {example: {value: {peer: south, this: north}}}
      responses:
        "200": {$ref: "#/components/responses/RegionResultOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: removeRegion
      summary: End the pairing
      description: >-
        The other region is not told. This cluster then accepts all writes and runs the adapters.
      tags: [regions]
      x-role: admin
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/RegionResultOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/region/homes/{collection}:
    put:
      operationId: moveHome
      summary: Move the home of a collection
      description: >-
        Send this request to the region that holds the home.
      tags: [regions]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/collection"
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [region]
              properties:
                region: {type: string, description: The region where the home belongs from now on.}
            examples: {example: {value: {region: south}}}
      responses:
        "200": {$ref: "#/components/responses/RegionResultOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/region/hand-over:
    post:
      operationId: handOver
      summary: Give this region's homes to the other region
      tags: [regions]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                back: {type: [boolean, "null"], not: {type: "null"}, description: Give only the homes that belong to the other region.}
            examples: {example: {value: {back: false}}}
      responses:
        "200": {$ref: "#/components/responses/RegionResultOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/region/take-over:
    post:
      operationId: takeOver
      summary: Take all homes from a region that has stopped
      description: >-
        The request is rejected until the other region has been silent for `silence_ms`.
      tags: [regions]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                peer_is_stopped: {type: [boolean, "null"], not: {type: "null"}, description: Must be true unless the request is a dry run.}
            examples: {example: {value: {peer_is_stopped: true}}}
      responses:
        "200": {$ref: "#/components/responses/RegionResultOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/region/resume:
    post:
      operationId: resumeRegion
      summary: Renew an expired lease without the other region
      description: >-
        First make sure that the other region has not taken over.
      tags: [regions]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/RegionResultOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/region/times:
    post:
      operationId: setRegionTimes
      summary: Change the lease and the silence of both regions
      description: >-
        Send the request to the primary, whose adapters and services then restart.
      tags: [regions]
      x-role: admin
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [lease_ms]
              properties:
                lease_ms: {type: integer, format: int64, minimum: 1500, maximum: 600000}
                silence_ms: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 3000,
                    description: The default and the minimum are twice the lease.}
            examples: {example: {value: {lease_ms: 7000, silence_ms: 14000}}}
      responses:
        "200": {$ref: "#/components/responses/RegionResultOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/region/link/pause:
    post:
      operationId: pauseLink
      summary: Pause the link in both directions
      tags: [regions]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                seconds: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 1, maximum: 86400,
                    description: When the pause ends automatically. The default is 600.}
            examples: {example: {value: {seconds: 60}}}
      responses:
        "200": {$ref: "#/components/responses/RegionResultOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/region/link/resume:
    post:
      operationId: resumeLink
      summary: End a pause that was started in this region
      tags: [regions]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/RegionResultOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/conflicts:
    get:
      operationId: listConflicts
      summary: List the conflicts between the regions
      description: >-
        The list has only conflicts in collections that the token may read. Those that expire come first, and each group is sorted by
        time.
      tags: [regions]
      x-role: reader
      parameters:
        - name: collection
          in: query
          schema: {type: string}
          description: List only the conflicts in this collection.
        - name: undecided
          in: query
          schema: {type: boolean, default: false}
          description: List only the conflicts that need a decision.
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of conflicts.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/RegionConflicts"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/conflicts/{conflict}:
    get:
      operationId: getConflict
      summary: Show a conflict with the losing value and the current record
      tags: [regions]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/conflict"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The conflict.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/RegionConflict"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/conflicts/{conflict}/take:
    post:
      operationId: takeConflict
      summary: Write the losing version again, and delete the conflict
      tags: [regions]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/conflict"
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                version: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 0,
                    description: "The version that the record must have, or 0 if it must not exist."}
            examples: {example: {value: {}}}
      responses:
        "200": {$ref: "#/components/responses/RegionResultOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/conflicts/{conflict}/drop:
    post:
      operationId: dropConflict
      summary: Delete the conflict, and keep the record as it is
      description: >-
        Conflicts in Mainstay's own collections require the role operator.
      tags: [regions]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/conflict"
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/RegionResultOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/retention:
    get:
      operationId: getRetention
      summary: Show how long the cluster keeps idempotency keys, feed changes and record versions
      tags: [cluster]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The retention window.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [window_hours, oldest_change]
                properties:
                  window_hours: {type: integer, format: int64, description: The length of the window. It is 48 unless it was changed.}
                  oldest_change: {type: [string, "null"], description: "The time of the oldest change in the feed, or null if there is none."}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: setRetention
      summary: Set the retention window
      description: A longer window does not bring back data that has expired.
      tags: [cluster]
      x-role: admin
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [window_hours]
              additionalProperties: false
              properties:
                window_hours: {type: integer, format: int64, minimum: 2, maximum: 720}
                accept_loss: {type: [boolean, "null"], not: {type: "null"},
                    description: "Allow a shorter window, which permanently deletes older data."}
            examples:
              one week: {value: {window_hours: 168}}
              half a day: {value: {window_hours: 12, accept_loss: true}}
      responses:
        "200":
          description: The window was set.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/AdminResult"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/version:
    get:
      operationId: planClusterVersion
      summary: Preview a change of the cluster version
      description: To preview a change to an earlier version, the node reads all records.
      tags: [cluster]
      x-role: operator
      parameters:
        - {name: to, in: query, schema: {type: integer, format: int64, minimum: 1, maximum: 65535},
            description: "The target version. The default is the
            current version."}
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The effect that the change would have.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [version, to, rows, lossy, obstacles]
                properties:
                  version: {type: integer, format: int64, description: The current cluster version.}
                  to: {type: integer, format: int64}
                  rows: {type: integer, format: int64,
                      description: The number of records and earlier record versions that would be converted.}
                  lossy: {type: integer, format: int64, description: The number of those rows that would lose data in the target version.}
                  obstacles: {type: array, items: {type: string}, description: The reasons why the change would be rejected now.}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: setClusterVersion
      summary: Change the cluster version, which determines the data formats that nodes write
      description: The lowest version is 5. To go further back, downgrade to release 0.9.0 first.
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
                to: {type: integer, format: int64, minimum: 1, maximum: 65535}
                accept_loss: {type: [boolean, "null"], not: {type: "null"},
                    description: "Allow the loss of data that the earlier version cannot represent. Without this
                    field, the error reports how many records are affected."}
            examples:
              the first version: {value: {to: 1}}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/doctor:
    get:
      operationId: getDiagnosis
      summary: Diagnose problems in the cluster
      description: >-
        Returns the findings of `mainstay doctor` that need no access to a host. The node responds without a quorum. It checks only what
        your token may read, and lists everything else in `unchecked`.
      tags: [cluster]
      x-role: reader
      parameters:
        - {name: strict, in: query, schema: {type: boolean, default: false}, description: Also report a missing backup or drill service.}
      responses:
        "200":
          description: The diagnosis.
          content: {application/json: {schema: {$ref: "#/components/schemas/Diagnosis"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/nodes:
    get:
      operationId: listNodes
      summary: Get the state of every node
      description: The nodes report their state to each other every second. The node responds from these reports, without a quorum.
      tags: [cluster]
      x-role: reader
      responses:
        "200":
          description: All members, ordered by ID.
          content: {application/json: {schema: {$ref: "#/components/schemas/SurveyOfNodes"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/zones:
    get:
      operationId: listZones
      summary: Get the state of every zone
      description: The node responds from the reports of the other nodes, without a quorum.
      tags: [cluster]
      x-role: reader
      responses:
        "200":
          description: The zones, ordered by name. The list is empty if no node sets `node.zone`.
          content: {application/json: {schema: {$ref: "#/components/schemas/ZoneSurvey"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/zones/{zone}/isolation:
    parameters:
      - {name: zone, in: path, required: true, schema: {type: string}, description: The name of a zone., example: east}
    post:
      operationId: isolateZone
      summary: Isolate a zone for a drill
      description: The nodes of the zone drop their connections to the other zones. Each node reconnects when its own timer ends, or when
        it restarts. The request is rejected unless the other zones have a healthy quorum. It is also rejected during another isolation,
        and for 15 seconds after one was requested.
      tags: [cluster]
      x-role: admin
      parameters:
        - {name: dry_run, in: query, schema: {type: boolean, default: false}, description: Only check that the zone can be isolated.}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [seconds]
              properties:
                seconds: {type: integer, format: int64, minimum: 1, maximum: 600, description: The duration of the isolation.}
            examples:
              minute: {value: {seconds: 60}}
      responses:
        "200":
          description: The nodes were told to isolate themselves, or the dry run found no obstacle.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [result, zone, nodes, seconds]
                properties:
                  result: {type: string}
                  zone: {type: string}
                  nodes: {type: array, items: {type: integer, format: int64}}
                  seconds: {type: integer, format: int64}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: endZoneIsolation
      summary: End a node's isolation early
      description: Send this request to each node of the zone. The node starts to reconnect within a second.
      tags: [cluster]
      x-role: admin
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
      summary: Drain a node to take it out of service
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/DoneOrNodePlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: endDrain
      summary: Return a drained node to service
      description: Any node forwards this request.
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/node_dry_run"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/DoneOrNodePlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/upgrade:
    get:
      operationId: showUpgrade
      summary: Get the upgrade status and the release of each node
      tags: [cluster]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The current or last upgrade, and the nodes that were installed from packages.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/UpgradeView"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: beginUpgrade
      summary: Start a rolling upgrade
      description: >-
        Each node is monitored before the next node is upgraded. The cluster rolls back automatically if the new release rejects a node's
        configuration, stops unexpectedly, does not become ready in time, or produces different records. You can also move to an older
        release. If that release does not support the current cluster version, the version is lowered first, which requires the role admin.
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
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
                to: {type: string, description: The target release. It must be installed on every host.}
                watch_ms: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 0, maximum: 86400000,
                    description: "How long to monitor each node, in milliseconds.
                    The default is 45000."}
                accept_gap: {type: [boolean, "null"], not: {type: "null"},
                    description: "Allow an upgrade with fewer than three voters. Requests wait while a node
                    restarts."}
                accept_loss: {type: [boolean, "null"], not: {type: "null"},
                    description: "Allow the loss of data that the older release cannot represent. Without this
                    field, the error reports how many records are affected."}
                skip_rehearsal: {type: [boolean, "null"], not: {type: "null"},
                    description: "Skip the rehearsal, in which the new release first applies a copy of a node's
                    log."}
                skip_shadow_reads: {type: [boolean, "null"], not: {type: "null"},
                    description: "Skip the check that the new release returns the same read results as the
                    old release."}
            examples:
              to a release: {value: {to: 0.9.1}}
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "201": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/upgrade/progress:
    get:
      operationId: showUpgradeProgress
      summary: Get the progress of each node, and compare the releases
      description: >-
        Also tells whether the upgrade waits for a decision, and which actions are possible now.
      tags: [cluster]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The result.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/UpgradeProgress"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/upgrade/pause:
    post:
      operationId: pauseUpgrade
      summary: Pause the upgrade before the next node
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/upgrade/resume:
    post:
      operationId: resumeUpgrade
      summary: Resume a paused upgrade
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/upgrade/back:
    post:
      operationId: takeUpgradeBack
      summary: Roll all nodes back to the previous release
      tags: [cluster]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/upgrade/finalize:
    post:
      operationId: finalizeUpgrade
      summary: Finalize an upgrade after all nodes run the new release
      tags: [cluster]
      x-role: admin
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/services:
    get:
      operationId: listServices
      summary: List the services
      description: Lists each service with the node that runs it and its state on every node that has its definition.
      tags: [services]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the previous page.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of collections, sorted by name.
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
      summary: Pause a service
      tags: [services]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/shown_etag"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "201": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/services/{service}/resume:
    parameters:
      - $ref: "#/components/parameters/service"
    post:
      operationId: resumeService
      summary: Resume a paused or quarantined service
      tags: [services]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/shown_etag"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "201": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/services/{service}/forget:
    parameters:
      - $ref: "#/components/parameters/service"
    post:
      operationId: forgetService
      summary: Forget a removed service
      description: Confirms that the service was removed on purpose, so that it is no longer listed or reported. No node may still define it.
      tags: [services]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/services/{service}/move:
    parameters:
      - $ref: "#/components/parameters/service"
    post:
      operationId: moveService
      summary: Set the preferred node for a service that runs on one node
      tags: [services]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/shown_etag"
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
                to: {type: integer, format: int64, minimum: 0, maximum: 65535,
                    description: "The ID of a node that has the definition, or 0 for any node."}
            examples:
              to node 3: {value: {to: 3}}
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "201": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/services/{service}/letters:
    parameters:
      - $ref: "#/components/parameters/service"
    get:
      operationId: listServiceLetters
      summary: List the dead letters of a service
      description: Lists the changes that the service failed to process and has skipped.
      tags: [services]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the previous page.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of dead letters, in the order of their changes.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/ServiceLetterPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/services/{service}/letters/{id}/retry:
    parameters:
      - $ref: "#/components/parameters/service"
      - {name: id, in: path, required: true, schema: {type: string}, example: 4711-0, description: The ID of the dead letter.}
    post:
      operationId: retryServiceLetter
      summary: Retry a dead letter of a service
      description: >-
        The service receives the change again. If the service processes the change, the dead letter is deleted.
        For a kind of actors, several IDs with commas between them are retried in one commit.
      tags: [services]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/shown_etag"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/services/{service}/letters/{id}/discard:
    parameters:
      - $ref: "#/components/parameters/service"
      - {name: id, in: path, required: true, schema: {type: string}, example: 4711-0, description: The ID of the dead letter.}
    post:
      operationId: discardServiceLetter
      summary: Discard a dead letter of a service
      description: Deletes the dead letter. The service never processes the change. For an actor, the ID may name a waiting message.
      tags: [services]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/shown_etag"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/backups:
    get:
      operationId: listBackups
      summary: Get the status of the backup services
      description: >-
        Returns one item for each service of the kind `backup`, with its latest restore point, its backups and any current problem.
      tags: [backups]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the previous page.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of collections, sorted by name.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/BackupPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/backups/{service}/run:
    parameters:
      - {name: service, in: path, required: true, schema: {type: string, pattern: "^[a-z0-9_-]{1,120}$"}, description: "The name of a backup
          service.", example: backup}
    post:
      operationId: runBackup
      summary: Start a backup
      description: >-
        If a backup is already running, the new backup starts after it. `GET /v1/backups` identifies the request by its idempotency key. A
        new request replaces an earlier request that has not started.
      tags: [backups]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                what: {type: [string, "null"], not: {type: "null"}, enum: [full, increment],
                    description: "The type of backup, by default `full`. `increment` is a
                    differential backup, which contains the changes since the last full backup."}
                new_repository: {type: [boolean, "null"], not: {type: "null"}, enum: [true],
                    description: Accept a repository that was emptied or replaced on purpose.}
            examples:
              everything: {value: {}}
              an increment: {value: {what: increment}}
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "201": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/backups/{service}/verify:
    parameters:
      - {name: service, in: path, required: true, schema: {type: string, pattern: "^[a-z0-9_-]{1,120}$"}, description: "The name of a backup
          service.", example: backup}
    post:
      operationId: verifyBackups
      summary: Read backups back now
      description: >-
        Asks the service to compare its backups, and the log after each, with their checksums. `GET /v1/recovery` shows `verifying` until
        it has the results. A new request replaces an earlier request that has not started.
      tags: [backups]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                set: {type: [string, "null"], not: {type: "null"}, description: "The name of a listed backup. By default, all are read."}
            examples:
              all backups: {value: {}}
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "201": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/backups/{service}/acknowledge:
    parameters:
      - {name: service, in: path, required: true, schema: {type: string, pattern: "^[a-z0-9_-]{1,120}$"}, description: "The name of a backup
          service.", example: backup}
    post:
      operationId: acknowledgeLostRestorePoints
      summary: Acknowledge lost restore points
      description: >-
        Accepts the periods in `lost_restore_points`, so that they are no longer reported. The repository is not changed.
      tags: [backups]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                number: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 1, maximum: 4294967295,
                    description: "The highest `number` to acknowledge, so that a later loss stays reported. By default, all are
                    acknowledged."}
            examples:
              all losses: {value: {}}
              the losses that were shown: {value: {number: 1}}
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "201": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/backups/{service}/forget:
    parameters:
      - {name: service, in: path, required: true, schema: {type: string, pattern: "^[a-z0-9_-]{1,120}$"}, description: "The name of a backup
          or drill service that no node defines any more.", example: offsite}
    post:
      operationId: forgetBackupService
      summary: Forget a removed backup or drill service
      description: >-
        Deletes the status that the service has stored in the cluster, so that `mainstay doctor` stops warning that the service is gone. The
        repository is not changed.
      tags: [backups]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/drills:
    get:
      operationId: listDrills
      summary: Get the results of restore drills
      description: Returns one item for each service of the kind `drill`. A drill tests a backup by restoring it into a temporary directory.
      tags: [backups]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the previous page.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of collections, sorted by name.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/DrillPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/recovery:
    get:
      operationId: showRecovery
      summary: Get the restorable time windows, and what a disaster would lose
      description: >-
        Each backup service lists its repository after every backup, and otherwise about every ten minutes. Only a linearizable read can
        prove what a disaster would lose. With another level, the state of the exposure is `unknown`.
      tags: [backups]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The result.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/Recovery"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters:
    get:
      operationId: listAdapters
      summary: List the adapters of the integration hub
      description: Shows where each adapter runs and how much work is waiting. For counts of finished work, get the individual adapter.
      tags: [flows]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the previous page.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of collections, sorted by name.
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
      summary: Get the status of an adapter
      description: >-
        For each direction, total = acknowledged + refused + parked + pending. The counts cover all items that are still retained.
      tags: [flows]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The status at the time of the read.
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
      summary: Pause an adapter
      description: A paused adapter does not read from or send to its external system. Pending work waits until you resume the adapter.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/shown_etag"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "201": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/resume:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: resumeAdapter
      summary: Resume a paused adapter
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/shown_etag"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "201": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/trust:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: trustAdapter
      summary: End the verification of an adapter after a restore or a take-over
      description: The adapter then sends new outbound operations without first checking whether the external system already has them.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/shown_etag"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/forget:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: forgetAdapter
      summary: Forget a removed adapter
      description: Confirms that the adapter was removed on purpose, so that it is no longer listed or reported. No node may still define it.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/move:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: moveAdapter
      summary: Set the preferred node for an adapter
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/shown_etag"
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
                to: {type: integer, format: int64, minimum: 0, maximum: 65535,
                    description: "The ID of a node that has the definition, or 0 for any node."}
            examples:
              to node 3: {value: {to: 3}}
              to any node: {value: {to: 0}}
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "201": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/backfill:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: backfill
      summary: Read a range of past data again (backfill)
      description: >-
        The adapter keeps reading new data during the backfill. Duplicates change nothing. The format of the range depends on the adapter
        kind.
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
          description: >-
            The command was accepted and runs on the adapter's node. The record hub-commands/{adapter}/{command} shows its progress.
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
      summary: Read all source data again (full resync)
      description: >-
        Runs a backfill of all past data, one message type at a time. The adapter keeps reading new data meanwhile. Duplicates change
        nothing.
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
                type: {type: string, description: Read only this message type.}
            examples:
              orders: {value: {type: order}}
      responses:
        "201":
          description: >-
            The command was accepted and runs on the adapter's node. The record hub-commands/{adapter}/{command} shows its progress.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/AskedCommand"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/remap:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: remap
      summary: Apply corrected mappings to existing data
      description: >-
        Maps the adapter's past messages and exported records again, and corrects or sends those that differ. It keeps edited records,
        never creates or deletes a record, and sends nothing for finished documents. It resumes after a failover. The record
        hub-commands/{adapter}/{command} has the `state`, which ends as `done` or `failed`, the reason for a failure in `detail`, and a
        `progress` of the schema RemapProgress. The findings are in the records hub-states/%remap/{adapter}/{command}/{part}, which
        have the schema RemapFindings. Both are kept for 14 days.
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
                type: {type: string, minLength: 1, description: Remap only the inbound messages of this type.}
                collection: {type: string, minLength: 1, description: Remap only the exports of this collection. It excludes `type`.}
                dry_run:
                  type: [boolean, "null"]
                  not: {type: "null"}
                  description: Store the counts and findings, but change no record and send nothing.
            examples:
              orders: {value: {type: order, dry_run: true}}
      responses:
        "201":
          description: The command was accepted and runs on the adapter's node.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/AskedCommand"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/position:
    parameters:
      - $ref: "#/components/parameters/adapter"
    get:
      operationId: getPosition
      summary: Get the read position of an adapter
      description: The position says how far the adapter has read its source. Its format depends on the kind of adapter.
      tags: [flows]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The saved position.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/ReadPosition"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: setPosition
      summary: Set or reset the read position of an adapter
      description: >-
        The adapter applies the change between two reads, or when it is resumed. If the adapter rejects the position, the command fails
        and the old position stays. A new request replaces one that is still pending.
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
              description: Exactly one of the two fields is required.
              properties:
                position: {type: string, description: Continue reading after this position.}
                reset: {type: [boolean, "null"], not: {type: "null"}, description: Read from the beginning.}
            examples:
              reset: {value: {reset: true}}
      responses:
        "201":
          description: >-
            The command was accepted and runs on the adapter's node. The record hub-commands/{adapter}/{command} shows its result and
            the previous position.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/AskedCommand"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/collections/{collection}/purge:
    parameters:
      - $ref: "#/components/parameters/collection"
    post:
      operationId: purgeRecords
      summary: Archive and delete one page of finished documents
      description: >-
        Without `archived`, the request returns the page and deletes nothing. Store its lines durably, and repeat the request with
        `archived`. If the page has changed, the request fails with `precondition_failed`. Adapters do not export the deletions.
      tags: [records]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                before: {type: string, description: Only records that last changed before this time. Required without `key`.}
                key: {type: string, description: Only this record.}
                where:
                  type: array
                  maxItems: 8
                  items: {type: string}
                  description: Conditions such as `/status=done`, which match like those of a list.
                any_status: {type: [boolean, "null"], not: {type: "null"}, const: true, description: Include unfinished documents.}
                dry_run: {type: [boolean, "null"], not: {type: "null"}, const: true, description: Only count the records.}
                after: {type: string, description: "The `next` of the previous page, unless that is empty."}
                archived: {type: string, description: "The SHA-256 of the `lines` of all parts in order, in lowercase hexadecimal."}
            examples:
              old orders: {value: {before: "2025-01-01T00:00:00Z"}}
      responses:
        "200":
          description: The page.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content:
            application/json:
              schema:
                type: object
                required: [parts, refused, scanned, unfinished, next]
                properties:
                  parts:
                    type: array
                    items:
                      type: object
                      required: [collection, records]
                      properties:
                        collection: {type: string}
                        records: {type: integer, format: int64}
                        lines: {type: string, description: The records as NDJSON.}
                  refused:
                    type: array
                    items: {type: object, required: [key, reason], properties: {key: {type: string}, reason: {type: string}}}
                  scanned: {type: integer, format: int64}
                  unfinished: {type: integer, format: int64,
                      description: Old records that stay because they are unfinished or have recent facts.}
                  timers: {type: integer, format: int64, description: Pending timers that are deleted with their actors and not archived.}
                  next: {type: [string, "null"], description: Null after the last page.}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/erase:
    post:
      operationId: eraseText
      summary: Find a text in one page of all records, and erase the hub's copies
      description: >-
        Finished outbound operations, closed dead letters and resolved discrepancies that contain the text lose their content. So do
        the receipts of actors. A person's whole account name is erased from authors and the audit log. Other
        matches are only listed. The search ignores the case of Latin, Greek and Cyrillic letters. Requires access to all collections.
      tags: [records]
      x-role: admin
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [text]
              properties:
                text: {type: string, description: "From 4 to 1,024 bytes."}
                history: {type: [boolean, "null"], not: {type: "null"}, const: true,
                    description: Let the history of each match with `in_history` expire early.}
                dry_run: {type: [boolean, "null"], not: {type: "null"}, const: true}
                after: {type: string, description: The `next` of the previous page.}
            examples:
              a phone number: {value: {text: "13800138000"}}
      responses:
        "200":
          description: The records of this page that contained the text.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content:
            application/json:
              schema:
                type: object
                required: [matches, next]
                properties:
                  matches:
                    type: array
                    items:
                      type: object
                      required: [collection, key, erased]
                      properties:
                        collection: {type: string}
                        key: {type: string}
                        erased: {type: boolean}
                        in_author: {type: boolean, description: The author's name or note contains the text.}
                        in_history: {type: boolean, description: "Only old versions contain the text, and they outlast the window."}
                  next: {type: [string, "null"], description: Null after the last page.}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/items/{item}/factors:
    parameters:
      - {name: item, in: path, required: true, schema: {type: string}, example: BOLT, description: "The percent-encoded key in `items`."}
    get:
      operationId: listItemFactors
      summary: List the conversion factors that an item had earlier
      tags: [flows]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The factors, oldest first. Before `until`, one `unit` was `quantity` of the unit `of`.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content:
            application/json:
              schema:
                type: object
                required: [replaced]
                properties:
                  replaced: {type: array, items: {type: object, additionalProperties: {type: string}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/items/{item}/factors/{factor}:
    parameters:
      - {name: item, in: path, required: true, schema: {type: string}, example: BOLT, description: "The percent-encoded key in `items`."}
      - {name: factor, in: path, required: true, schema: {type: string}, example: BX=120, description: "The unit and its quantity."}
    delete:
      operationId: dropItemFactor
      summary: Forget a mistyped conversion factor
      description: Drops the last replaced factor that matches, so that its successor applies instead.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "201": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/shrink:
    parameters:
      - $ref: "#/components/parameters/adapter"
    get:
      operationId: getShrinkAge
      summary: Get the age at which an adapter's acknowledged operations shrink
      tags: [flows]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The age.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content:
            application/json:
              schema:
                type: object
                required: [after_seconds]
                properties:
                  after_seconds: {type: integer, format: int64, description: 0 means never.}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: setShrinkAge
      summary: Set the age at which an adapter's acknowledged operations shrink
      description: A shrunk operation has permanently lost its document and its receipt.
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
              required: [after_seconds]
              properties:
                after_seconds: {type: integer, format: int64, minimum: 0, maximum: 632448000, description: 0 means never.}
            examples:
              ninety days: {value: {after_seconds: 7776000}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "201": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/reconcile:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: reconcile
      summary: Run a reconciliation now, or repair discrepancies
      description: >-
        With `repair`, the adapter fixes the discrepancies that it can fix without creating duplicates. It reads data that is missing in
        Mainstay again. It sends data that is missing in the external system again, after a lookup.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/shown_etag"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                name: {type: string, description: The name of a reconciliation. The default is all reconciliations.}
                repair: {type: [boolean, "null"], not: {type: "null"}, const: true}
                key: {type: string, description: Repair only the discrepancy with this key. Requires `repair`.}
            examples:
              one: {value: {name: orders}}
              a repair: {value: {name: orders, repair: true, key: A-1}}
      responses:
        "200":
          description: The plan, with `dry_run`.
          content: {application/json: {schema: {$ref: "#/components/schemas/AskedCommandOrPlan"}}}
        "201":
          description: >-
            The command was accepted and runs on the adapter's node. The record hub-commands/{adapter}/{command} shows its progress.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/AskedCommandOrPlan"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/replay:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: replayLetters
      summary: Replay all dead letters that match a filter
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
                direction: {type: [string, "null"], not: {type: "null"}, enum: [in, out, export]}
                class: {type: string}
                type: {type: string}
                subject: {type: string}
                trace: {type: string}
                since: {type: [string, "null"], not: {type: "null"}, format: date-time,
                    description: "Include only items that first became dead letters at or after this
                    time."}
                until: {type: [string, "null"], not: {type: "null"}, format: date-time,
                    description: Include only items that first became dead letters before this time.}
            examples:
              refused ones: {value: {direction: out, class: refused}}
              of one hour: {value: {since: "2036-01-01T10:00:00Z", until: "2036-01-01T11:00:00Z"}}
      responses:
        "201":
          description: >-
            The command was accepted and runs on the adapter's node. The record hub-commands/{adapter}/{command} shows its progress.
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
        - {name: state, in: query, schema: {type: string, enum: [open, parked, replay, released, resolved, discarded, all], default: open}, description: "Filter by
            state. `open` includes the states parked, replay and released."}
        - {name: direction, in: query, schema: {type: string, enum: [in, out, export]}, description: Return only items with this value.}
        - {name: class, in: query, schema: {type: string, enum: [transient, conflict, refused, unparsable, drift, behind, sequence]}, description: "Return only
            items with this value."}
        - {name: type, in: query, schema: {type: string}, description: Return only items with this value.}
        - {name: subject, in: query, schema: {type: string}, description: Return only items with this value.}
        - {name: trace, in: query, schema: {type: string}, description: Return only items with this value.}
        - {name: since, in: query, schema: {$ref: "#/components/schemas/QueryTime"}, description: "Include only items that first became dead
            letters at or after this time."}
        - {name: until, in: query, schema: {$ref: "#/components/schemas/QueryTime"}, description: "Include only items that first became dead
            letters before this time."}
        - {name: group, in: query, schema: {type: string}, description: Return only the open dead letters of this group.}
        - {name: q, in: query, schema: {type: string}, description: "Return only items whose ID, ordering key, trace ID, reason or body
            contains this text."}
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the previous page.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of dead letters, without their bodies.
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
      summary: Get a dead letter with its body
      tags: [flows]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The status at the time of the read.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/Letter"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: editLetter
      summary: Edit the body of a dead letter
      description: Saves a new revision of the body. The dead letter is not retried until you replay it.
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
                revision: {type: [integer, "null"], not: {type: "null"}, format: int64,
                    description: Save the body only if the dead letter still has this `revision`.}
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
      summary: Replay a dead letter
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/shown_etag"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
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
      summary: Discard a dead letter
      description: >-
        The dead letter is kept as a record. A discarded outbound operation counts as refused, and later operations with the same ordering
        key continue.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/shown_etag"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200": {$ref: "#/components/responses/WrittenOrPlan"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/letters/{letter}/preview:
    parameters:
      - $ref: "#/components/parameters/adapter"
      - $ref: "#/components/parameters/letter"
    post:
      operationId: previewLetter
      summary: Show what a replay would write and send
      description: >-
        Decodes and maps the message with this node's definition of the adapter, and checks the result against schemas and balance limits.
        Nothing is changed, and no external system is called. The token needs access to every collection that the mapping can write to.
      tags: [flows]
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
                body: {type: string, description: A body to try instead of the stored one.}
                content_type: {type: string}
            examples:
              stored: {value: {}}
              edited: {value: {body: "{\"number\":\"A-2\",\"unit\":\"EA\"}"}}
      responses:
        "200":
          description: The result.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/ReplayPreview"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/definition:
    parameters:
      - $ref: "#/components/parameters/adapter"
    get:
      operationId: getAdapterDefinition
      summary: Show an adapter's definition and mappings
      description: Returns the files as this node has loaded them. Comments are left out, and `***` replaces values that may be secret.
      tags: [flows]
      x-role: operator
      responses:
        "200":
          description: The definition.
          content: {application/json: {schema: {$ref: "#/components/schemas/LoadedDefinition"}}}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/test:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: testSampleFile
      summary: Test a sample file against an adapter's mappings
      description: >-
        Decodes and maps a file of up to 1 MiB with this node's definition. Nothing is stored or sent. File and EDI adapters read it as if
        it had arrived in their folder. For other adapters, it is the body of one message. A node tests one file at a time.
      tags: [flows]
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name, content]
              properties:
                name: {type: string, description: The file name that the adapter compares with its patterns.}
                content: {type: string, description: The file's bytes in Base64.}
                type: {type: string, description: "The message type, if an adapter without a folder has several."}
                export: {type: string, description: Treat the file as a record of this exported collection.}
                reconcile: {type: string, description: Treat the file as the external system's data for this reconciliation.}
            examples:
              inbound: {value: {name: order-1.json, content: eyJudW1iZXIiOiJBLTEifQ==}}
      responses:
        "200":
          description: The result.
          content: {application/json: {schema: {$ref: "#/components/schemas/SampleResult"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/collections/{collection}/records/{key}/preview:
    parameters:
      - $ref: "#/components/parameters/collection"
      - $ref: "#/components/parameters/key"
    post:
      operationId: previewRecordChange
      summary: Show what a write or a deletion would send
      description: >-
        Runs this node's export mappings on the change, without storing or sending anything. The outcome is `fails` if the cluster would
        reject the change. It is `unknown` if `sends` may be incomplete, and the warnings say why. The warning `export_fails` means that
        the change would be stored, but would become a dead letter. Only tokens with access to `hub-*` see the outbound operations.
      tags: [records]
      x-role: writer
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                body: {type: string, description: The new value as JSON text.}
                delete: {type: [boolean, "null"], not: {type: "null"}, const: true, description: Preview a deletion instead.}
            examples:
              write: {value: {body: "{\"item\":\"ACME-8\"}"}}
              deletion: {value: {delete: true}}
      responses:
        "200":
          description: The result.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/ReplayPreview"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/letter-groups:
    get:
      operationId: listLetterGroups
      summary: Count the open dead letters by reason
      description: >-
        Reasons that differ only in numbers and IDs form one group. The largest group comes first.
      tags: [flows]
      x-role: reader
      parameters:
        - {name: adapter, in: query, schema: {type: string}, description: Return only the groups of this adapter.}
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the previous page.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The result.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/LetterGroupPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/letter-groups/{group}/replay:
    parameters:
      - $ref: "#/components/parameters/adapter"
      - $ref: "#/components/parameters/letter_group"
    post:
      operationId: replayLetterGroup
      summary: Replay a group of dead letters
      description: >-
        Send the request with `dry_run` first, which needs no body, and then with the `revision` from that plan. Dead letters that arrived
        or changed after that revision are left alone, so the request is safe to repeat. Repeat it while `remaining` is not 0.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                revision: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 1,
                    description: The `revision` from the plan.}
            examples:
              as planned: {value: {revision: 4711}}
      responses:
        "200":
          description: The result.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/LetterGroupResult"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/letter-groups/{group}/discard:
    parameters:
      - $ref: "#/components/parameters/adapter"
      - $ref: "#/components/parameters/letter_group"
    post:
      operationId: discardLetterGroup
      summary: Discard a group of dead letters
      description: >-
        Send the request with `dry_run` first, which needs no body, and then with the `revision` from that plan. Dead letters that arrived
        or changed after that revision are left alone, so the request is safe to repeat. Repeat it while `remaining` is not 0.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                revision: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 1,
                    description: The `revision` from the plan.}
            examples:
              as planned: {value: {revision: 4711}}
      responses:
        "200":
          description: The result.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/LetterGroupResult"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/flows:
    get:
      operationId: showFlows
      summary: Get the state, rates and queues of all adapters
      description: >-
        The message types and collections come from this node's adapter definitions. All other values are the same on every node.
      tags: [flows]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The result.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/FlowPicture"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/operations:
    parameters:
      - $ref: "#/components/parameters/adapter"
    get:
      operationId: listOutboundOperations
      summary: List the outbound operations that are not acknowledged yet
      description: >-
        Operations that have become dead letters are not included.
      tags: [flows]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the previous page.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The result.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/OutboundOperationPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/notices:
    parameters:
      - $ref: "#/components/parameters/adapter"
    get:
      operationId: listNotices
      summary: List the documents of an adapter that a person should check
      tags: [flows]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the previous page.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of the notices that are not dismissed.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content:
            application/json:
              schema:
                type: object
                required: [notices, next]
                properties:
                  notices: {type: array, items: {$ref: "#/components/schemas/Notice"}}
                  next: {$ref: "#/components/schemas/Next"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/notices/dismiss:
    parameters:
      - $ref: "#/components/parameters/adapter"
    post:
      operationId: dismissNotices
      summary: Dismiss notices that a person has checked
      description: Dismisses up to 240 matching notices. If none is left, the response is 404.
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
                kind: {type: string, description: Dismiss only notices of this kind.}
                document: {type: string, description: Dismiss only notices about this document.}
            examples:
              sample: {value: {document: A-3}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/adapters/{adapter}/reconciliations:
    parameters:
      - $ref: "#/components/parameters/adapter"
    get:
      operationId: listReconciliations
      summary: Get the reconciliation results of an adapter
      tags: [flows]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the previous page.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The status at the time of the read.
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
      summary: List the discrepancies of an adapter
      tags: [flows]
      x-role: reader
      parameters:
        - {name: name, in: query, schema: {type: string}, description: Return only discrepancies of this reconciliation.}
        - {name: state, in: query, schema: {type: string, enum: [open, explained, resolved, all], default: open}, description: "Return only
            items with this value."}
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the previous page.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The status at the time of the read.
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
      summary: Mark an open discrepancy as explained
      description: >-
        Stores the user, time and reason with the discrepancy. An explained discrepancy no longer blocks `verified_through`. If the
        discrepancy changes, it is reopened.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/shown_etag"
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
                name: {type: string, description: The name of the reconciliation.}
                key: {type: string, description: The key from the list of discrepancies.}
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
      summary: Reopen an explained discrepancy
      description: Removes the explanation. The audit trail still shows who explained the discrepancy and who reopened it.
      tags: [flows]
      x-role: operator
      parameters:
        - $ref: "#/components/parameters/shown_etag"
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
                name: {type: string, description: The name of the reconciliation.}
                key: {type: string, description: The key from the list of discrepancies.}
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
      summary: Trace an order through the integration hub
      description: >-
        Lists the received messages, changed records, outbound operations and dead letters of one order in time order. The key can be the
        number of an order, job, shipment or lot. It can also be a trace ID, an ordering key or a record key.
      tags: [flows]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The status at the time of the read.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
            Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
          content: {application/json: {schema: {$ref: "#/components/schemas/Story"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/sla:
    get:
      operationId: getSla
      summary: Get the availability, the outages and the error budget of one month
      description: A service of the kind `service-levels` collects the data. With level=local, this request works without a quorum.
      tags: [monitoring]
      x-role: reader
      parameters:
        - {name: month, in: query, schema: {type: string}, description: "A month in UTC, such as 2026-12. Default: the current month."}
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The report, or the reason why there is none.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/SlaReport"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/metrics/history:
    get:
      operationId: getMetricHistory
      summary: Get the load and latency of the last hour or day
      description: Each node keeps the samples of all nodes in memory, from its own start on. This request works without a quorum.
      tags: [monitoring]
      x-role: reader
      parameters:
        - name: range
          in: query
          schema: {type: string, enum: [hour, day], default: hour}
          description: An hour has steps of 5 seconds, and a day has steps of 5 minutes.
        - {name: node, in: query, schema: {type: integer, format: int64, minimum: 1, maximum: 65535},
            description: Show this node instead of the cluster.}
        - {name: since, in: query, schema: {$ref: "#/components/schemas/QueryTime"},
            description: Omit the steps that ended before this time.}
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: One column for each measure.
          content: {application/json: {schema: {$ref: "#/components/schemas/MetricHistory"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/alerts/test:
    post:
      operationId: testAlerts
      summary: Send a test message to every alert channel
      description: The node loads its alert definition again, and waits up to 20 seconds for the receivers. It needs no quorum.
      tags: [cluster]
      x-role: operator
      responses:
        "200":
          description: The result for each channel.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [node, channels]
                properties:
                  node: {type: integer, format: int64, description: The node that sent the messages.}
                  channels:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [channel, delivered, problem]
                      properties:
                        channel: {type: string}
                        delivered: {type: boolean, description: Whether the message was accepted for at least one recipient.}
                        problem: {type: string, description: What went wrong. It is empty if the channel works.}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/events:
    get:
      operationId: listEvents
      summary: List recent events, newest first
      description: >-
        Each node keeps the last 1,000 events that it has observed in memory. This request works without a quorum. A token that is limited
        to collections sees the events of adapters, services, backups and upgrades only if it can also read their state.
      tags: [monitoring]
      x-role: reader
      parameters:
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the same node's previous page.}
        - {name: since, in: query, schema: {$ref: "#/components/schemas/QueryTime"}, description: Omit the events before this time.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of events.
          content: {application/json: {schema: {$ref: "#/components/schemas/EventPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/identity:
    get:
      operationId: getIdentity
      summary: Show the caller's name, role, collections and permissions
      description: This request works without a quorum.
      tags: [tokens]
      x-role: reader
      parameters:
        - {name: collection, in: query, schema: {type: string}, description: Also check the access to this collection.}
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The caller.
          content: {application/json: {schema: {$ref: "#/components/schemas/Identity"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/audit:
    get:
      operationId: listAudit
      summary: List the audit log, newest first
      description: With level=local, this request works without a quorum. A token with `audit` needs only the reader role.
      tags: [tokens]
      x-role: operator
      parameters:
        - {name: after, in: query, schema: {type: string}, description: The `next` value from the previous page.}
        - name: search
          in: query
          schema: {type: string}
          description: Return only entries that contain this text, ignoring case. A page can then be short or empty, and still have `next`.
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of audit entries.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AuditPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/trace/{key}/summary:
    parameters:
      - $ref: "#/components/parameters/traced"
    get:
      operationId: summarizeTrace
      summary: Find out where a document is and what blocks it
      description: >-
        Combines the events of the trace into steps, and gives a verdict. It also finds open dead letters that have no trace ID, by their
        ordering key or because their ID or body contains the key. If a queue is too large to be searched, `complete` is false and
        `steps` may be empty. The status is then never `done`, nor is it for a token that may not read an exported or linked collection.
      tags: [flows]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: The result.
          headers:
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/TraceSummary"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/sign-in:
    get:
      operationId: getSignIn
      summary: Show whether this node offers single sign-on
      tags: [tokens]
      x-role: open
      security: []
      responses:
        "200":
          description: The state of single sign-on.
          content:
            application/json:
              schema:
                type: object
                required: [enabled]
                properties:
                  enabled: {type: boolean}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: finishSignIn
      summary: Exchange an authorization code for a token
      description: Any node can finish a sign-in, but only once. An invalid sign-in gets status 401, and a person without a role gets 403.
      tags: [tokens]
      x-role: open
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [redirect_uri, verifier, code, state]
              properties:
                redirect_uri: {type: string, description: The same address as at the start.}
                verifier: {type: string, minLength: 43, maxLength: 43, description: The secret from the start.}
                code: {type: string, description: The parameter that the provider added to the address.}
                state: {type: string, description: The parameter that the provider added to the address.}
                iss: {type: string, description: The parameter that some providers add to the address.}
            examples:
              console:
                value: {redirect_uri: "https://mainstay.example/", verifier: vvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvv, code: c, state: s}
      responses:
        "200":
          description: The secret token, with the other fields of the token list.
          content:
            application/json:
              schema:
                type: object
                required: [id, token, name, role, expires]
                properties:
                  id: {type: string}
                  token: {type: string}
                  name: {type: string}
                  role: {type: string}
                  expires: {type: string}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/sign-in/start:
    post:
      operationId: startSignIn
      summary: Start a sign-in at the OpenID Connect provider
      tags: [tokens]
      x-role: open
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [redirect_uri]
              properties:
                redirect_uri: {type: string, description: The address of the console. It must be registered with the provider.}
            examples:
              console: {value: {redirect_uri: "https://mainstay.example/"}}
      responses:
        "200":
          description: Keep `verifier` secret, and send the browser to `url`.
          content:
            application/json:
              schema:
                type: object
                required: [url, verifier]
                properties:
                  url: {type: string}
                  verifier: {type: string}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/sign-out:
    post:
      operationId: signOut
      summary: Revoke the caller's token if it comes from single sign-on
      tags: [tokens]
      x-role: reader
      parameters:
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: Any other token stays valid.
          content:
            application/json:
              schema:
                type: object
                required: [revoked]
                properties:
                  revoked: {type: boolean}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tokens:
    get:
      operationId: listTokens
      summary: List tokens, without their secrets
      tags: [tokens]
      x-role: admin
      parameters:
        - {name: after, in: query, schema: {type: string, maxLength: 64}, description: Start the page after this token ID.}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/level"
        - $ref: "#/components/parameters/Mainstay-Session"
        - $ref: "#/components/parameters/Mainstay-Deadline-Ms"
      responses:
        "200":
          description: A page of results.
          headers: {Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/TokenPage"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: makeToken
      summary: Create a token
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
              auditor: {value: {name: auditor, role: reader, read: [orders], audit: true}}
      responses:
        "201":
          description: The token was created. Its secret is shown only in this response.
          headers:
            Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
            Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
          content: {application/json: {schema: {$ref: "#/components/schemas/MadeToken"}}}
        "400": {$ref: "#/components/responses/InvalidArgument"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tokens/{token}:
    parameters:
      - {name: token, in: path, required: true, schema: {type: string, pattern: "^[a-z0-9]{8}$"}, description: "The ID of a
          token.", example: testtok1}
    delete:
      operationId: deleteToken
      summary: Revoke a token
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
      summary: Check that the process is alive, with or without a quorum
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
      summary: Check that the node is ready to serve requests
      tags: [health]
      x-role: open
      security: []
      responses:
        "200": {$ref: "#/components/responses/Checks"}
        "503": {$ref: "#/components/responses/Checks"}
        default: {$ref: "#/components/responses/Problem"}
  /primaryz:
    get:
      operationId: primary
      summary: Check that the node is ready, and that its cluster is unpaired or the primary region with a valid lease
      tags: [health]
      x-role: open
      security: []
      responses:
        "200": {$ref: "#/components/responses/Checks"}
        "503": {$ref: "#/components/responses/Checks"}
        default: {$ref: "#/components/responses/Problem"}
  /sparez:
    get:
      operationId: canStop
      summary: Check that this node can be stopped without interrupting the cluster
      tags: [health]
      x-role: open
      security: []
      responses:
        "200":
          description: Enough other voters take part for a quorum.
          content: {application/json: {schema: {$ref: "#/components/schemas/Sparing"}}}
        "503":
          description: Stopping the node would interrupt the cluster, or the node cannot tell.
          content: {application/json: {schema: {$ref: "#/components/schemas/Sparing"}}}
        default: {$ref: "#/components/responses/Problem"}
  /startupz:
    get:
      operationId: started
      summary: Check that the node has finished starting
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
      summary: Get metrics in the Prometheus text format
      description: If metrics.open is true, this request needs no token.
      tags: [health]
      x-role: reader
      responses:
        "200":
          description: The metrics of this node.
          content: {text/plain: {schema: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/openapi.json:
    get:
      operationId: getOpenApi
      summary: Get this OpenAPI description
      tags: [documents]
      x-role: open
      security: []
      responses:
        "200":
          description: The API description in OpenAPI 3.1 format.
          content: {application/json: {schema: {type: object}}}
        default: {$ref: "#/components/responses/Problem"}
  /errors/{name}:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}, description: The last part of a problem's `type`., example: not_found}
    get:
      operationId: getErrorKind
      summary: Describe an error type
      tags: [documents]
      x-role: open
      security: []
      responses:
        "200":
          description: The description of the error type.
          content: {application/json: {schema: {$ref: "#/components/schemas/ErrorKind"}}}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Problem"}

components:
  securitySchemes:
    bearer:
      type: http
      scheme: bearer
      description: >-
        Send the header "Authorization: Bearer mst_<id>_<secret>". The role reader can read. The role writer can also write records. The
        role operator can also declare collections and change the cluster. The role admin can also manage tokens. The role region can only
        read /v1/region/changes. A token can be limited to specific collections. If auth.enabled is false, no token is required.
  parameters:
    format:
      name: format
      in: query
      schema: {type: string, enum: [csv]}
      # The responses do not list text/csv, because generated clients would then give every result the type "object or string".
      description: Return the whole list as a file of the type `text/csv` for a spreadsheet, up to 32 MiB.
    actor_kind: {name: kind, in: path, required: true, schema: {type: string}, example: counter, description: The kind of the actor.}
    actor_key:
      name: key
      in: path
      required: true
      schema: {type: string}
      example: A
      description: The key of the actor, with at most 200 bytes. You can also put `-` here and send the key as the query parameter `key`.
    collection:
      name: collection
      in: path
      required: true
      schema: {type: string, pattern: "^[a-z0-9_][a-z0-9_-]{0,63}$"}
      description: The name of a collection. Collections whose names start with "_" or "hub-" are managed by Mainstay and are read-only.
      example: orders
    ledger:
      name: collection
      in: path
      required: true
      schema: {type: string, pattern: "^[a-z0-9_][a-z0-9_-]{0,63}$"}
      description: The name of a ledger.
      example: stock
    key:
      name: key
      in: path
      required: true
      schema: {type: string}
      description: >-
        The record key, up to 400 bytes of UTF-8 without control characters. Percent-encode it, for example a slash as %2F. Browsers, fetch
        and many proxies remove the keys `.` and `..` from a path. To avoid this, put `-` in the path and send the key as `?key=`.
      example: A-1
    operation:
      name: operation
      in: path
      required: true
      schema: {type: string, maxLength: 128}
      description: The idempotency key of a write. Percent-encode it, for example a slash as %2F.
      example: op-1
    conflict:
      name: conflict
      in: path
      required: true
      schema: {type: string}
      description: The ID of a conflict, from /v1/conflicts.
      example: open-018bcfe5680a9f2c41d07ab3e655
    node_dry_run:
      name: dry_run
      in: query
      schema: {type: boolean, default: false}
      description: Return the plan of the action, and change nothing.
    node:
      name: node
      in: path
      required: true
      schema: {type: integer, format: int64, minimum: 1, maximum: 65535}
      description: A node ID.
      example: 3
    service:
      name: service
      in: path
      required: true
      schema: {type: string, pattern: "^[a-z0-9_-]{1,120}([.][1-9])?$"}
      description: The name of a service or a shard.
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
      description: >-
        The name of a dead letter, from the list of dead letters. Percent-encode it, for example a slash as %2F. You can also put `-` in the
        path and send the name as `?letter=`.
      example: in/order-17
    traced:
      name: key
      in: path
      required: true
      schema: {type: string, minLength: 1}
      description: An order number or another key to trace, percent-encoded. You can also put `-` in the path and send it as `?key=`.
      example: A-1
    letter_group:
      name: group
      in: path
      required: true
      schema: {type: string}
      description: The ID of a group, from /v1/letter-groups.
      example: 9f2c41d07ab3e655
    shown_etag:
      name: If-Match
      in: header
      description: The `etag` of the plan or discrepancy that a person has seen. If that has changed, the request fails with status 412.
      schema: {type: string}
    dry_run:
      name: dry_run
      in: query
      schema: {type: boolean}
      description: Change nothing, and return the plan. If the action would fail, the request fails with the same error.
    after:
      name: after
      in: query
      schema: {type: string}
      description: The `next` value from the previous page.
    limit:
      name: limit
      in: query
      schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}
      description: The maximum number of items in the page. A page can be shorter or empty and still have a `next` value.
    level:
      name: level
      in: query
      schema: {type: string, enum: [linearizable, session, local], default: linearizable}
      description: >-
        The read consistency level. `linearizable` includes every write that was acknowledged before the request. `session` includes at
        least the state that Mainstay-Session identifies. `local` returns this node's current data, which can be stale.
    Mainstay-Session:
      name: Mainstay-Session
      in: header
      schema: {type: string, pattern: "^r[0-9]+$"}
      description: The Mainstay-Session header of an earlier response from any node. Required with level=session.
    Mainstay-Note:
      name: Mainstay-Note
      in: header
      schema: {type: string}
      description: A percent-encoded line of up to 128 bytes of UTF-8, which is stored with the author of the change.
    Idempotency-Key:
      name: Idempotency-Key
      in: header
      schema: {type: string, minLength: 1, maxLength: 128}
      description: >-
        A unique key for this write. For the retention window (48 hours by default),
        the write is applied at most once, and a retry gets the original response. By default,
        the node generates a key.
    If-Match:
      name: If-Match
      in: header
      schema: {type: string}
      description: Require the record to have this ETag. Use * to require only that the record exists.
    If-None-Match:
      name: If-None-Match
      in: header
      schema: {type: string}
      description: Require the record to have none of these ETags. Use * to require that the record does not exist.
    Mainstay-Deadline-Ms:
      name: Mainstay-Deadline-Ms
      in: header
      schema: {type: integer, format: int64, minimum: 1, maximum: 60000, default: 10000}
      description: >-
        The timeout of the request in milliseconds. If a leader election or a failover finishes within this time, it only delays the
        response.

  headers:
    Mainstay-Complete: {description: Whether a CSV file holds the complete answer., schema: {type: boolean}}
    ETag: {schema: {type: string}, description: The record's version in quotes.}
    Mainstay-Operation: {schema: {type: string}, description: "The idempotency key of the write, as sent by the client or generated by the
        node."}
    Mainstay-Revision: {schema: {type: integer, format: int64},
        description: "The revision of the record's last change (for a read), of the commit (for a
        write), or of the snapshot (for a list)."}
    Mainstay-Node: {schema: {type: string}, description: "The ID of the node that responded to a write to a collection."}
    Mainstay-Leader: {schema: {type: string}, description: "The ID of the leader, as far as that node knows. Writes are fastest there."}
    Mainstay-Replayed: {schema: {type: string, enum: ["true"]}, description: "Present if this is the stored response of an earlier request
        with the same idempotency key."}
    Mainstay-Session: {schema: {type: string}, description: "Identifies the state that this response shows. Send it with a later read that
        uses level=session."}
    Mainstay-History: {schema: {type: string}, description: "Identifies the history that the feed's revisions belong to. It changes when the
        cluster is restored or recreated."}
    Retry-After: {schema: {type: integer, format: int64},
        description: The number of seconds to wait before a retry. It is sent with temporary errors.}

  responses:
    Written:
      description: The write was committed.
      headers:
        ETag: {$ref: "#/components/headers/ETag"}
        Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
        Mainstay-Node: {$ref: "#/components/headers/Mainstay-Node"}
        Mainstay-Leader: {$ref: "#/components/headers/Mainstay-Leader"}
        Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
        Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
        Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
      content: {application/json: {schema: {$ref: "#/components/schemas/Written"}}}
    WrittenOrPlan:
      description: The write was committed. With `dry_run`, the response is the plan.
      headers:
        ETag: {$ref: "#/components/headers/ETag"}
        Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
        Mainstay-Node: {$ref: "#/components/headers/Mainstay-Node"}
        Mainstay-Leader: {$ref: "#/components/headers/Mainstay-Leader"}
        Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
        Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
        Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/WrittenOrPlan"}
    Posted:
      description: The entries were posted. The status is 201 if at least one entry is new.
      headers:
        Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
        Mainstay-Node: {$ref: "#/components/headers/Mainstay-Node"}
        Mainstay-Leader: {$ref: "#/components/headers/Mainstay-Leader"}
        Mainstay-Revision: {$ref: "#/components/headers/Mainstay-Revision"}
        Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
        Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
      content: {application/json: {schema: {$ref: "#/components/schemas/Posted"}}}
    Done:
      description: The request succeeded.
      content: {application/json: {schema: {$ref: "#/components/schemas/AdminResult"}}}
    RegionResultOrPlan:
      description: The result of the action, or its plan for a dry run.
      headers:
        Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
        Mainstay-Replayed: {$ref: "#/components/headers/Mainstay-Replayed"}
        Mainstay-Session: {$ref: "#/components/headers/Mainstay-Session"}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/RegionResultOrPlan"}
    DoneOrNodePlan:
      description: The request succeeded. With `dry_run=true`, the response is the plan, even if the action would be rejected.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/AdminResultOrPlan"}
    Checks:
      description: The result of each health check.
      content: {application/json: {schema: {$ref: "#/components/schemas/Checks"}}}
    Problem:
      description: >-
        The request was rejected or failed. The error reference (docs/errors.md) lists all error types. Nothing was changed unless the type
        is outcome_unknown.
      headers:
        Retry-After: {$ref: "#/components/headers/Retry-After"}
        Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    InvalidArgument:
      description: The request is not valid. `detail` explains the problem, and `pointer` identifies the invalid part of the body.
      headers: {Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotFound:
      description: The collection or record does not exist.
      headers: {Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Conflict:
      description: >-
        The request conflicts with the current state. For example, a balance would fall below its limit, or a different entry has the same
        ID.
      headers: {Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    PreconditionFailed:
      description: A precondition is not met. The ETag header contains the current version.
      headers:
        ETag: {$ref: "#/components/headers/ETag"}
        Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooLarge:
      description: The request is too large.
      headers: {Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    OperationReused:
      description: The idempotency key was already used for a different request.
      headers: {Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    OutcomeUnknown:
      description: >-
        The request timed out, but the write may still be applied. Use the idempotency key in `operation` to retry, look up or fence the
        write.
      headers: {Mainstay-Operation: {$ref: "#/components/headers/Mainstay-Operation"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Compacted:
      description: The requested revision is no longer retained.
      headers: {Mainstay-History: {$ref: "#/components/headers/Mainstay-History"}}
      content:
        application/problem+json:
          schema: {$ref: "#/components/schemas/Problem"}
          examples:
            of the feed:
              value:
                type: /errors/compacted
                title: The requested revision is no longer retained
                status: 410
                detail: >-
                  changes up to revision 900 are no longer retained. Read the current records, then resume the feed after revision 1200.
                  Skip changes that are not newer than the records that you read
                instance: /v1/changes
                floor: 900
                snapshot: {revision: 1200, records: {orders: /v1/collections/orders/records}}

  schemas:
    Revision: {type: integer, format: int64, minimum: 0, description: The cluster-wide sequence number of a commit.}
    Version: {type: integer, format: int64, minimum: 0, description: "The number of writes to a record, including deletions."}
    Time: {type: string, format: date-time, description: "A timestamp in UTC that is the same on all
        nodes.", examples: ["2026-11-22T22:47:05.123Z"]}
    QueryTime: {type: string, description: A time in RFC 3339 format with a UTC offset., examples: ["2036-05-04T14:05:00.250Z"]}
    Next: {type: [string, "null"], description: "The value to send as `after` for the next page, or null on the last page."}
    Quantity: {type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$", description: An exact decimal number., examples: ["5.000"]}
    Dimensions: {type: object, additionalProperties: {type: string}, examples: [{location: R1}]}

    Problem:
      type: object
      required: [type, title, status, detail]
      properties:
        type: {type: string, pattern: "^/errors/[a-z_]+$", description: "The stable identifier of the error type, as /errors/<name>."}
        title: {type: string}
        status: {type: integer, format: int64}
        detail: {type: string, description: An explanation of the failure for people.}
        instance: {type: string, description: The path of the request.}
        operation: {type: string, description: The idempotency key of the write.}
        pointer: {type: string, description: A JSON pointer to the rejected part of the request body.}
        holder: {type: string, description: "With the error `wrong_region` for a write, the region that holds the home, if known."}
        failed: {type: boolean, description: "True if an actor's handler threw, crashed or exceeded a limit in all attempts."}
        reason: {type: string, description: "For an action on a region or a conflict, a stable code for the cause of the rejection."}
        floor: {$ref: "#/components/schemas/Revision"}
        snapshot:
          type: object
          description: >-
            Sent with the error `compacted` from the change feed. It lists the records to read and the revision at which to resume the feed.
          required: [revision, records]
          properties:
            revision: {$ref: "#/components/schemas/Revision"}
            records:
              type: object
              description: The path of the first page of records or ledger entries, for each collection in the feed.
              additionalProperties: {type: string, format: uri-reference}
      examples:
        - {type: /errors/precondition_failed, title: A precondition of the request is not met, status: 412, detail: "the record is at version 4, not 3", instance: /v1/collections/orders/records/A-1, operation: op-1}

    Declaration:
      type: object
      additionalProperties: false
      properties:
        kind: {type: [string, "null"], not: {type: "null"}, enum: [document, ledger], description: The default is `document`.}
        description: {type: string}
        schema: {oneOf: [{not: {type: "null"}}, {type: "null"}],
            description: "A JSON Schema for the records, in a subset of draft 2020-12 (see docs/data-model.md). For a ledger, it
            applies to the `data` field of each entry."}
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
            value_bytes: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 1, maximum: 1048576}
            records: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 0, maximum: 1000000000000000,
                description: 0 means no limit.}
        retention:
          type: object
          additionalProperties: false
          properties:
            history_hours: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 48, maximum: 175680,
                description: "How long old versions are kept at least. The default,
                48, stands for the cluster's retention window, even if that is shorter."}
        conflict: {type: [string, "null"], not: {type: "null"}, enum: [last_writer_wins, home_region, keep_both],
            description: The default is `keep_both`.}
        ledger:
          type: object
          additionalProperties: false
          required: [dimensions]
          properties:
            dimensions: {type: array, minItems: 1, maxItems: 8, uniqueItems: true, items: {type: string, pattern: "^[a-z0-9_-]{1,32}$"}}
            scale: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 0, maximum: 18,
                description: The number of decimal places. The default is 0.}
            never_below: {type: string, description: "The lower limit for balances. An entry that would bring a balance below it is
                rejected."}
            except: {type: array, maxItems: 64, items: {$ref: "#/components/schemas/Dimensions"}, description: "The limit does not apply to
                balances that have all of these dimension values."}

    Backlog:
      type: object
      description: Work that is not pending yet. The field is absent if nothing waits.
      required: [count, complete]
      properties:
        count: {type: integer, format: int64, description: "Unread inbound files, or changed records that the export has not examined."}
        complete: {type: boolean, description: False if more may be waiting than was counted.}
    Notice:
      type: object
      required: [kind, document, detail]
      properties:
        kind: {type: string, description: "A code, such as quarantined."}
        document: {type: string, description: "The key of a record, or the name of a file or table."}
        detail: {type: string, description: "What is doubtful, and what to do."}
    AccessTest:
      type: object
      description: The result of the node's test of the share or server that the work needs. It is absent if there is no result.
      additionalProperties: false
      required: [passed, since]
      properties:
        passed: {type: boolean}
        since: {type: string, description: When the tests began to give this result.}
        problem: {type: string}
    AdapterDirection:
      type: object
      additionalProperties: false
      required: [parked, pending]
      properties:
        total: {type: integer, format: int64, minimum: 0, description: "acknowledged + refused + parked + pending"}
        acknowledged: {type: integer, format: int64, minimum: 0}
        refused: {type: integer, format: int64, minimum: 0, description: The number of items that an operator discarded.}
        parked: {type: integer, format: int64, minimum: 0, description: The number of dead letters that are waiting for an operator.}
        pending: {type: integer, format: int64, minimum: 0, description: The number of items in progress.}
        backlog: {$ref: "#/components/schemas/Backlog"}
        oldest_pending: {$ref: "#/components/schemas/Time"}
        last_success: {$ref: "#/components/schemas/Time"}
    Adapter:
      type: object
      additionalProperties: false
      required: [adapter, kind, node, epoch, paused, candidates, positions, paths, in, out]
      properties:
        adapter: {type: string}
        kind: {type: string}
        state: {$ref: "#/components/schemas/AdapterState"}
        detail: {type: string, description: The reason for the state.}
        missing:
          type: array
          description: The settings that dead letters are waiting for.
          items:
            type: object
            required: [setting, waiting]
            properties:
              setting: {type: string}
              waiting: {type: integer, format: int64, description: "The number of these dead letters, which `parked` includes."}
        cause: {type: string, description: "A code for the reason: none, calls_fail, workers_fail, node_silent, stale, renamed or the state."}
        report_age_ms: {type: integer, format: int64,
            description: "The age of the oldest heartbeat, or of the last report of the adapter's node."}
        node: {type: [integer, "null"], format: int64,
            description: "The node that runs or last ran the adapter, or null if the adapter has never run."}
        epoch: {type: integer, format: int64, minimum: 0,
            description: "A fencing token that increases each time the adapter is assigned to a node. Writes
            from an earlier epoch are rejected."}
        paused: {type: boolean}
        paused_by: {$ref: "#/components/schemas/PausedBy"}
        quarantine: {type: string, description: The crash for which the adapter is quarantined.}
        doubt:
          type: object
          description: >-
            Present while the adapter is verifying after a restore or a take-over. It queries the external system before it sends each operation.
          additionalProperties: false
          properties:
            since: {$ref: "#/components/schemas/Time"}
            waits_for: {type: string, description: The conditions that must be met before the verification ends.}
            needs_operator: {type: boolean, description: "Messages may be missing, because the source cannot read them again."}
        prefer: {type: integer, format: int64, description: "The preferred node, if one was set."}
        since: {$ref: "#/components/schemas/Time"}
        candidates:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [node, hash, draining]
            properties:
              node: {type: integer, format: int64}
              hash: {type: string, description: The hash of the whole definition on that node.}
              content_hash: {type: string, description: "The hash of what the node would run, without secrets and site addresses."}
              draining: {type: boolean}
              state: {type: string, description: The state of the adapter's workers on that node. It is absent if they do not run there.}
              declines: {type: string, description: The reason why another node should run it.}
              access: {$ref: "#/components/schemas/AccessTest"}
              detail: {type: string}
        positions:
          type: object
          description: The adapter's current positions in the external system (source) and in the change feed (feed).
          additionalProperties:
            type: object
            additionalProperties: false
            required: [position, at]
            properties: {position: {type: string}, at: {type: string}}
        paths:
          type: array
          description: The heartbeat status of the adapter's source, its export and each delivery worker (lane).
          items:
            type: object
            additionalProperties: false
            required: [path, every_ms, age_ms, overdue]
            properties:
              path: {type: string, description: "The name of the path, such as source, export or lane-0."}
              every_ms: {type: integer, format: int64, minimum: 0, description: The heartbeat interval in milliseconds.}
              age_ms: {type: integer, format: int64, minimum: 0,
                  description: "The age of the last heartbeat that arrived. If none has arrived, this is the
                  age of the path."}
              overdue: {type: boolean, description: True if three heartbeats were missed.}
              sent: {$ref: "#/components/schemas/Time"}
              arrived: {$ref: "#/components/schemas/Time"}
              delay_ms: {type: integer, format: int64, minimum: 0, description: The end-to-end delay of the last heartbeat.}
              reached: {type: string, enum: [counterpart, lane], description: "How far the heartbeat got. It reaches the external system
                  only if the adapter kind has a read-only probe."}
              breaker: {type: string, enum: [closed, open], description: "The state of the circuit breaker. While it is open, the delivery
                  worker does not call the external system."}
              trouble: {type: string, description: The last problem that the worker had with the external system.}
              files:
                type: object
                description: The unread inbound files (path source) or the uncollected outbound files (path lane-0), if there are any.
                required: [count, overdue, names, since]
                properties:
                  count: {type: integer, format: int64, minimum: 1, description: The number of files.}
                  overdue: {type: integer, format: int64, minimum: 0, description: The number of files that should have been taken by now.}
                  names: {type: array, items: {type: string}, description: "Up to ten files, the overdue and oldest ones first."}
                  since: {$ref: "#/components/schemas/Time"}
        in: {$ref: "#/components/schemas/AdapterDirection"}
        out: {$ref: "#/components/schemas/AdapterDirection"}
        notices:
          type: object
          description: Present if the adapter has notices.
          required: [count, complete, first]
          properties:
            count: {type: integer, format: int64}
            complete: {type: boolean, description: False if there were too many notices to count them all.}
            first: {type: array, maxItems: 10, items: {$ref: "#/components/schemas/Notice"}}
        complete: {type: boolean, description: False if there were too many items to count them all.}
    PausedBy: {type: string, enum: [restore, quarantine, rename], description: "Present if a restore, a crash or a renamed definition
        caused the pause. If the field is absent, an operator caused the pause."}
    Service:
      type: object
      additionalProperties: false
      required: [service, kind, placement, state, node, epoch, paused, candidates]
      properties:
        service: {type: string}
        kind: {type: string}
        placement: {type: string, enum: [one, each], description: "With `one`, the service runs on one node at a time. With `each`, it runs
            on every node that has its definition."}
        state: {type: string, description: "One of running, standby, starting, failed, not started, not answering, stuck, paused, quarantined,
            waiting (no node runs it), unknown (its node does not respond, or this node's data may be out of date) or not defined."}
        report_age_ms: {type: integer, format: int64, description: The age of the last report of the service's node.}
        detail: {type: string, description: "The reason why the service last stopped, is stuck or is quarantined."}
        node: {type: [integer, "null"], format: int64, description: "The node that runs the service, if the placement is `one`."}
        epoch: {type: integer, format: int64,
            description: "A fencing token that increases each time the service is assigned to a node. Writes from an
            earlier epoch are rejected."}
        paused: {type: boolean}
        paused_by: {$ref: "#/components/schemas/PausedBy"}
        quarantine: {type: string, description: The crash for which the service is quarantined.}
        dead_letters: {type: integer, format: int64, description: The number of dead letters. It is absent if there are none.}
        lag_seconds: {type: integer, format: int64, description: The age of the oldest unprocessed change. It is absent below 5 seconds.}
        stuck: {type: string, description: The reason why the service makes no progress.}
        rejected_writes: {type: integer, format: int64, description: The writes that were rejected since the service started on its node.}
        last_rejection: {type: string, description: The reason why a write of the last hour was rejected and not repeated.}
        deferred: {type: object, additionalProperties: {type: string},
            description: "The reasons of the 20 actors that have waited longest after `retry_later`, by key."}
        prefer: {type: integer, format: int64}
        since: {$ref: "#/components/schemas/Time"}
        candidates:
          type: array
          description: The nodes that can run the service.
          items:
            type: object
            additionalProperties: false
            required: [node, hash, draining]
            properties:
              node: {type: integer, format: int64}
              hash: {type: string, description: The hash of the definition on that node.}
              content_hash: {type: string, description: "The hash of what the node would run, without secrets and site addresses."}
              installed_hash: {type: string, description: The same hash for the installed files of a kind of actors.}
              problem: {type: string, description: The reason why the installed program cannot start.}
              cannot_start: {type: boolean, description: The node has no earlier program that starts either.}
              directory: {type: string, description: The exchange directory of a file or EDI adapter on that node.}
              draining: {type: boolean}
              state: {type: string, description: The state of the service on that node. It is absent if the service does not run there.}
              declines: {type: string, description: The reason why another node should run it.}
              access: {$ref: "#/components/schemas/AccessTest"}
              lag_seconds: {type: integer, format: int64,
                  description: The age of the oldest unprocessed change. It is absent below 5 seconds.}
              stuck: {type: string, description: The reason why the service makes no progress.}
              rejected_writes: {type: integer, format: int64,
                  description: The writes that were rejected since the service started on its node.}
              last_rejection: {type: string, description: The reason why a write of the last hour was rejected and not repeated.}
              deferred: {type: object, additionalProperties: {type: string}}
              detail: {type: string}
        mistakes:
          type: array
          description: The configuration errors in the definition file, by node.
          items:
            type: object
            additionalProperties: false
            required: [node, mistake]
            properties:
              node: {type: integer, format: int64}
              mistake: {type: string}
    ActorDeletion:
      type: object
      additionalProperties: false
      properties:
        more: {type: boolean}
        after: {type: string}
        plan: {type: string}
        command: {type: string}
        etag: {type: string}
        effects: {type: array, items: {type: object}}
        states: {type: integer, format: int64}
        timers: {type: integer, format: int64}
        messages: {type: integer, format: int64}
        dead_letters: {type: integer, format: int64}
        awaits_change: {type: boolean, description: True if an earlier followed change may still bring the actor back.}
    Actor:
      type: object
      additionalProperties: false
      required: [kind, key, shard, node, state, version, timers, messages, dead_letters, truncated]
      properties:
        kind: {type: string}
        key: {type: string}
        shard: {type: string, description: The name of the service that runs this actor.}
        node: {type: integer, format: int64, description: "The node of that service, or 0."}
        state: {oneOf: [{not: {type: "null"}}, {type: "null"}], description: "The actor's state, or null."}
        version: {type: integer, format: int64, description: "The version of the state's record, or 0."}
        timers: {type: array, items: {$ref: "#/components/schemas/ActorMessage"}}
        messages: {type: array, items: {$ref: "#/components/schemas/ActorMessage"}}
        dead_letters: {type: array, items: {$ref: "#/components/schemas/ServiceLetter"}}
        truncated: {type: boolean, description: True if a list may be incomplete. Each has at most 100 items.}
        waiting:
          type: [object, "null"]
          description: "Why the actor's messages cannot run now, or null."
          additionalProperties: false
          required: [why, detail]
          properties:
            why: {type: string, description: "`deferred` after `retry_later`, and otherwise the state of the actor's service."}
            detail: {type: string}
    ActorMessage:
      type: object
      additionalProperties: false
      required: [id, method, sender, time, body]
      properties:
        id: {type: string, description: The ID of the message or the name of the timer.}
        method: {type: string}
        caller: {$ref: "#/components/schemas/Author"}
        sender: {type: string}
        time: {$ref: "#/components/schemas/Time"}
        body: {type: string, description: The body as JSON text.}
    ActorCall:
      type: object
      additionalProperties: false
      required: [id, state]
      properties:
        id: {type: string}
        state: {type: string, enum: [waiting, done, refused, failed, parked], description: A parked message is a dead letter.}
        caller: {$ref: "#/components/schemas/Author"}
        reply: {oneOf: [{not: {type: "null"}}, {type: "null"}], description: The reply of a call that is done.}
        error: {type: object, required: [type, detail], properties: {type: {type: string}, detail: {type: string}}}
    ServiceLetter:
      type: object
      additionalProperties: false
      required: [id, service, state, collection, key, version, removed, revision, position, changed_at, failed_at, attempts, error]
      properties:
        id: {type: string}
        service: {type: string}
        state: {type: string, enum: [parked, retrying]}
        node: {type: integer, format: int64, description: "The node on which the service failed, if the placement is `each`."}
        collection: {type: string}
        key: {type: string}
        version: {type: integer, format: int64}
        removed: {type: boolean, description: True if the change deleted the record.}
        body: {type: string, description: "The value that the change wrote, as JSON text."}
        revision: {type: integer, format: int64}
        position: {type: integer, format: int64, description: The index of the change in its transaction.}
        changed_at: {$ref: "#/components/schemas/Time"}
        failed_at: {$ref: "#/components/schemas/Time"}
        attempts: {type: integer, format: int64}
        error: {type: string}
        method: {type: string, description: "For a durable actor, the message's method. The version, revision and position are then 0."}
        caller: {$ref: "#/components/schemas/Author"}
        sender: {type: string, description: "For a durable actor, the message's sender."}
        timer: {type: string, description: "For a durable actor's timer, its name."}
        superseded: {type: boolean, description: "True if a retry may undo a later change of the record or a later message of the sender."}
        overtaken: {type: boolean, description: "True if the letter is not superseded, but its actor may have completed a later turn."}
    ServiceLetterPage:
      type: object
      additionalProperties: false
      required: [letters, next]
      properties:
        letters:
          type: array
          items: {$ref: "#/components/schemas/ServiceLetter"}
        next: {$ref: "#/components/schemas/Next"}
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
        upgrade: {$ref: "#/components/schemas/LastUpgrade"}
        nodes:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [node, release, installed, ready_since]
            properties:
              node: {type: integer, format: int64}
              release: {type: string, description: The release that the node runs.}
              installed: {type: array, items: {type: string}}
              ready_since: {type: [string, "null"], description: "The time when the node became ready with this release, or null if it is
                  not ready."}
              stored: {type: integer, format: int64, description: The newest cluster version that the node's stored data uses.}
              lost_starts: {type: integer, format: int64,
                  description: "The number of times that the new release has stopped unexpectedly during the
                  upgrade."}
              failed: {type: string, description: The last release that was rolled back on this node.}
              why: {type: string}
              answered: {type: integer, format: int64,
                  description: "The number of the last upgrade for which the node checked that the target release can
                  start."}
              rehearsed: {type: integer, format: int64, description: The number of the last upgrade for which the node ran a rehearsal.}
              rehearsal_note: {type: string, description: "Present if its rehearsal is waiting for writes, or has replayed only a few."}
              preparing: {type: boolean, description: True while the node creates the snapshot that a rollback would need.}
              problem: {type: string, description: The reason why the node cannot switch to the target release.}
              differs: {type: string, description: A read for which this node and another node returned different results.}
              windows:
                type: array
                description: Latency measurements of the node's own test requests during an upgrade.
                items:
                  type: object
                  additionalProperties: false
                  required: [number, release, read_us, write_us, leads]
                  properties:
                    number: {type: integer, format: int64, description: "The number of the time window, which is the same on all nodes."}
                    release: {type: string}
                    read_us: {type: integer, format: int64, description: The median latency in microseconds.}
                    write_us: {type: integer, format: int64}
                    leads: {type: boolean, description: "True if the node was the leader, which responds faster than a follower."}
                    memory_kib: {type: integer, format: int64, description: "The memory use in KiB, excluding memory-mapped files."}
    LastUpgrade:
      type: [object, "null"]
      description: The current or last upgrade, or null if there has been none.
      additionalProperties: false
      required: [number, from, to, state, order, moved, watch_ms, paused, since]
      properties:
        number: {type: integer, format: int64, description: A number that identifies this upgrade.}
        from: {type: string}
        to: {type: string}
        state:
          type: string
          enum: [checking, rehearsing, lowering, moving, soaking, finalizing, returning, ended]
          description: The phase of the upgrade. In the states lowering and finalizing, the cluster version is changing.
        order: {type: array, items: {type: integer, format: int64}, description: The node IDs in the order of their upgrade.}
        moved: {type: integer, format: int64, description: The number of nodes that run the target release or are switching to it.}
        watch_ms: {type: integer, format: int64}
        paused: {type: boolean}
        rehearse: {type: boolean, description: "True if the target release must first apply a copy of the log on the next node
            (rehearsal)."}
        shadow_reads: {type: boolean, description: "True if upgraded nodes must return the same read results as the last node in the
            order."}
        compare: {type: boolean, description: True if the latency of reads and writes is compared between the releases.}
        accept_gap: {type: boolean}
        accept_loss: {type: boolean}
        since: {$ref: "#/components/schemas/Time"}
        why: {type: string, description: "The reason why the upgrade is waiting, is rolling back or was rolled back."}
        cause: {enum: [snapshot, requested], description: "Present if `why` describes no fault."}
        asked_by: {type: string}
        rehearsal_note: {type: string, description: "Present if the rehearsal is waiting for writes, or has replayed only a few."}
    Backup:
      type: object
      additionalProperties: false
      required: [service, state, node, behind]
      properties:
        service: {type: string}
        state: {type: string, description: The state of the backup service.}
        detail: {type: string, description: The reason why the service last stopped.}
        node: {type: [integer, "null"], format: int64, description: The node that runs the service.}
        cluster: {type: string, description: The cluster's directory in the backup repository.}
        repository: {type: string}
        restorable_until: {$ref: "#/components/schemas/Time"}
        behind: {type: boolean, description: True if some writes are not backed up yet.}
        definitions_differ: {type: boolean, description: True if the nodes have different definitions of the service.}
        entry: {type: integer, format: int64, description: The last log entry that is backed up.}
        revision: {type: integer, format: int64, description: The last commit that is backed up.}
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
        problem: {type: string, description: The reason why the log or a backup cannot be saved.}
        problem_since: {$ref: "#/components/schemas/Time"}
        problem_cause:
          type: object
          description: The code of the problem, as `cause` in `GET /v1/recovery`. It is valid only if `since` equals `problem_since`.
          additionalProperties: false
          required: [code, since]
          properties:
            code: {type: string}
            since: {$ref: "#/components/schemas/Time"}
        unsaved_since: {$ref: "#/components/schemas/Time"}
        hole: {$ref: "#/components/schemas/BackupGap"}
        last_gap: {$ref: "#/components/schemas/BackupGap"}
        lost_restore_points: {type: array, items: {$ref: "#/components/schemas/LostRestorePoints"}}
        archived_entry: {type: integer, format: int64, description: The last log entry that is in a file of the repository.}
        ancestors:
          type: array
          description: The clusters from whose backups this cluster was restored, the oldest first.
          items: {type: string}
        inherited:
          type: array
          description: The last log entry and revision that this cluster took over from each ancestor.
          items:
            type: object
            additionalProperties: false
            required: [cluster, entry, revision]
            properties:
              cluster: {type: string}
              entry: {type: integer, format: int64}
              revision: {type: integer, format: int64}
        offered:
          type: array
          description: The last log entry and revision that each ancestor had archived at the restore.
          items:
            type: object
            additionalProperties: false
            required: [cluster, entry, revision]
            properties:
              cluster: {type: string}
              entry: {type: integer, format: int64}
              revision: {type: integer, format: int64}
        pruning:
          type: object
          description: The last attempt to delete old backups. It is absent unless the service has the setting `keep`.
          additionalProperties: false
          required: [keep_days, at]
          properties:
            keep_days: {type: integer, format: int64}
            at: {type: string}
            backups: {type: integer, format: int64, description: The number of deleted backups.}
            segments: {type: integer, format: int64, description: The number of deleted log files.}
            problem: {type: string}
        rivals:
          type: array
          description: Related clusters in the repository that are neither replaced nor retired.
          items: {type: string}
        catalogue:
          type: object
          description: What the cluster remembers in order to recognize its repository.
          additionalProperties: false
          required: [id, claim, writers]
          properties:
            id: {type: string, description: The ID of the repository.}
            claim: {type: integer, format: int64, description: The number of the last claim that the service wrote to the repository.}
            foreign_segment: {type: string, description: The name of a log file that a copy of this cluster wrote.}
            writers: {type: array, items: {type: string}, description: Random IDs of the last instances of the service.}
            location: {type: string, description: The repository that these values belong to.}
            needs_backup: {type: boolean, description: True if another service or an older release may have archived the log with other keys.}
        catalogue_at: {$ref: "#/components/schemas/Time"}
        keys:
          type: object
          additionalProperties: false
          required: [in_use, node, configured]
          properties:
            in_use: {type: array, items: {type: string}, description: The public keys that new backups are encrypted with.}
            node: {type: integer, format: int64, description: The node that last ran the service.}
            configured: {type: array, items: {type: string}, description: The public keys in that node's definition of the service.}
        request:
          type: object
          description: The last backup that was requested manually.
          additionalProperties: false
          required: [operation, what, state]
          properties:
            operation: {type: string}
            what: {type: string, enum: [full, increment]}
            state: {type: string, enum: [running, done, failed]}
            detail: {type: string, description: "The name of the backup, or the reason why it failed."}
    BackupGap:
      type: object
      description: >-
        A range of log entries that is missing from the repository. After the next full backup, later points can be restored again. The field
        `hole` then disappears, and the field `last_gap` stays.
      additionalProperties: false
      required: [first, last, at]
      properties:
        first: {type: integer, format: int64}
        last: {type: integer, format: int64}
        at: {$ref: "#/components/schemas/Time"}
    BackupSet:
      type: object
      additionalProperties: false
      required: [set, entry, at]
      properties:
        set: {type: string}
        entry: {type: integer, format: int64, description: The last log entry that the backup includes.}
        at: {$ref: "#/components/schemas/Time"}
        seconds: {type: number, description: The duration of the backup in seconds.}
        bytes: {type: integer, format: int64, description: The size of the backup in the repository.}
        records: {type: integer, format: int64}
        revision: {type: integer, format: int64, description: The last commit that the backup includes.}
        scanned: {type: boolean, description: True if a differential backup had to read all records to find the changes.}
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
        state: {type: string, description: The state of the backup service.}
        detail: {type: string, description: The reason why the service last stopped.}
        node: {type: [integer, "null"], format: int64, description: The node that runs the service.}
        cluster: {type: string, description: The cluster's directory in the backup repository.}
        repository: {type: string}
        at: {$ref: "#/components/schemas/Time"}
        next: {$ref: "#/components/schemas/Time"}
        passed_at: {$ref: "#/components/schemas/Time"}
        last: {$ref: "#/components/schemas/DrillResult"}
        outdated: {type: boolean, description: True if the backup that the last drill restored is damaged or gone.}
        history: {type: array, items: {$ref: "#/components/schemas/DrillResult"}, description: "The last 20 results, newest first."}
    DrillResult:
      type: object
      additionalProperties: false
      required: [at, passed]
      properties:
        at: {$ref: "#/components/schemas/Time"}
        passed: {type: boolean, description: "True if the drill restored both the latest state and a random point in time, and their
            state hashes match the cluster's."}
        problem: {type: string}
        drawn_set: {type: string, description: "If the restore to a random point in time failed, the backup that it started from."}
        newest: {$ref: "#/components/schemas/Rehearsal"}
        moment: {$ref: "#/components/schemas/Rehearsal"}
    Rehearsal:
      type: object
      description: The result of restoring the latest state or a random point in time.
      additionalProperties: false
      required: [set, entry, last_write, records, state_hash, seconds]
      properties:
        set: {type: string, description: The backup from which the restore started.}
        entry: {type: integer, format: int64}
        last_write: {$ref: "#/components/schemas/Time"}
        records: {type: integer, format: int64}
        state_hash: {type: string}
        seconds: {type: number, description: The duration of the backup in seconds.}
    SlaReport:
      type: object
      additionalProperties: false
      required: [month, target_percent, measured]
      properties:
        month: {type: string}
        target_percent: {type: number, description: The availability target.}
        measured: {type: boolean, description: "If false, the report has `reason` and `detail` instead of figures."}
        reason: {type: string, enum: [no_data, clocks_wrong]}
        detail: {type: string}
        from: {$ref: "#/components/schemas/Time"}
        until: {$ref: "#/components/schemas/Time"}
        availability_percent: {type: number, description: The availability between `from` and `until`.}
        down_seconds: {type: number}
        budget_seconds: {type: number, description: The downtime that the target allows in the whole month.}
        budget_remaining_seconds: {type: number, minimum: 0}
        budget_exceeded: {type: boolean}
        stale:
          type: boolean
          description: >-
            True if `until` is more than 10 minutes before now, or before the end of a past month. The figures and the budget then omit
            any downtime since `until`.
        outages:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [from, seconds]
            properties:
              from: {$ref: "#/components/schemas/Time"}
              seconds: {type: number}
              uncertain: {type: boolean, description: True if the clocks were wrong at that time.}
        taken_over:
          type: array
          description: The periods in which this region was down and the other region had taken over. The report leaves them out.
          items:
            type: object
            additionalProperties: false
            required: [from, seconds]
            properties:
              from: {$ref: "#/components/schemas/Time"}
              seconds: {type: number}
    MetricColumn:
      type: array
      description: One value for each step, oldest first. Null means that nothing was measured.
      items: {type: [number, "null"]}
    MetricHistory:
      type: object
      additionalProperties: false
      required: [node, scope, range, step_seconds, start, recorded_since, nodes, missing_nodes, adapters, series]
      properties:
        node: {type: integer, format: int64, description: The node that responded.}
        scope: {type: string, enum: [cluster, node]}
        range: {type: string, enum: [hour, day]}
        step_seconds: {type: integer, format: int64}
        start: {$ref: "#/components/schemas/Time", description: The beginning of the first step.}
        recorded_since: {$ref: "#/components/schemas/Time", description: The start of the node that responded.}
        nodes: {type: array, items: {type: integer, format: int64}, description: The nodes whose samples are included.}
        missing_nodes: {type: array, items: {type: integer, format: int64},
            description: The members without a sample in the last 20 seconds.}
        adapters:
          type: array
          description: The mean rates of the last minute. Adapters without traffic are omitted.
          items:
            type: object
            additionalProperties: false
            required: [adapter, messages_in_per_second, operations_out_per_second]
            properties:
              adapter: {type: string}
              messages_in_per_second: {type: number}
              operations_out_per_second: {type: number}
        series:
          type: object
          additionalProperties: false
          required: [nodes, reads_per_second, writes_per_second, errors_per_second, read_p50_ms, read_p99_ms, write_p50_ms, write_p99_ms,
                     flush_ms, lag_entries, integration_delay_seconds, messages_in_per_second, operations_out_per_second]
          properties:
            nodes: {$ref: "#/components/schemas/MetricColumn", description: "The number of nodes that contributed to the step."}
            reads_per_second: {$ref: "#/components/schemas/MetricColumn", description: "Clients' reads of records, entries and balances."}
            writes_per_second: {$ref: "#/components/schemas/MetricColumn", description: "All writes, also those of adapters."}
            errors_per_second: {$ref: "#/components/schemas/MetricColumn", description: "Clients' requests that got 429 or 5xx."}
            read_p50_ms: {$ref: "#/components/schemas/MetricColumn"}
            read_p99_ms: {$ref: "#/components/schemas/MetricColumn"}
            write_p50_ms: {$ref: "#/components/schemas/MetricColumn"}
            write_p99_ms: {$ref: "#/components/schemas/MetricColumn"}
            flush_ms: {$ref: "#/components/schemas/MetricColumn", description: "The slowest durable write of the log."}
            lag_entries: {$ref: "#/components/schemas/MetricColumn", description: "The greatest distance from the leader's commit index."}
            integration_delay_seconds: {$ref: "#/components/schemas/MetricColumn", description: "The slowest adapter heartbeat."}
            messages_in_per_second: {$ref: "#/components/schemas/MetricColumn", description: "Messages that adapters received."}
            operations_out_per_second: {$ref: "#/components/schemas/MetricColumn", description: "Operations that adapters delivered."}
    EventPage:
      type: object
      additionalProperties: false
      required: [node, recorded_since, events, next]
      properties:
        node: {type: integer, format: int64, description: The node that observed the events.}
        recorded_since: {$ref: "#/components/schemas/Time", description: Events before this time may be missing.}
        next: {$ref: "#/components/schemas/Next"}
        events:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [id, time, code, severity, parameters, message]
            properties:
              id: {type: integer, format: int64, description: A number that is unique on this node until it restarts.}
              time: {$ref: "#/components/schemas/Time"}
              code: {type: string, description: "A stable name, such as leader_changed. Later releases can add codes."}
              severity: {type: string, enum: [info, warning, error]}
              parameters: {type: object, description: The facts of the event. Their names depend on the code.}
              message: {type: string, description: The event as an English sentence. The wording can change.}
    Identity:
      type: object
      additionalProperties: false
      required: [name, role, collections, expires, auth_enabled, node, release, permissions]
      properties:
        name: {type: string}
        role: {type: string, enum: [reader, writer, operator, admin, region]}
        collections: {type: [array, "null"], items: {type: string}, description: "The allowed names and patterns, or null for all."}
        read: {type: array, items: {type: string}, description: Further names and patterns that are only readable.}
        write: {type: array, items: {type: string}, description: Those of `read` for which a person's other groups give the role writer.}
        operate: {type: array, items: {type: string}, description: "Likewise, for the role operator."}
        audit: {type: boolean, description: Whether the audit log is readable without the operator role.}
        calls: {type: array, items: {type: string}, description: The methods of actors that are granted.}
        single_sign_on: {type: boolean, description: Whether the token comes from single sign-on.}
        expires: {type: [string, "null"], description: "When the token expires, or null if it never does."}
        auth_enabled: {type: boolean, description: "If false, every caller is an admin."}
        node: {type: integer, format: int64, description: The node that responded.}
        release: {type: string, description: The release of that node.}
        permissions:
          type: object
          description: One field for each route, such as `POST /v1/tokens`. Collections that a request's body names are checked later.
          additionalProperties:
            type: object
            additionalProperties: false
            required: [role, allowed]
            properties:
              role: {type: string, enum: [open, reader, writer, operator, admin, region], description: The role that the route requires.}
              allowed: {type: boolean}
              reason: {type: string, enum: [role, collection]}
              collection: {type: string, description: "The collection to which the token has no access, or * if the route needs all."}
              detail: {type: string, description: The message with which the route would reject the request.}
    AuditPage:
      type: object
      additionalProperties: false
      required: [entries, next]
      properties:
        next: {$ref: "#/components/schemas/Next"}
        entries:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [id, time, who, what, target, outcome, from]
            properties:
              id: {type: string, description: The entry's key in the collection _audit.}
              time: {$ref: "#/components/schemas/Time"}
              who: {type: string, description: The name of the token.}
              token: {type: string, description: "The ID of the token. It is empty if the caller had no stored token, or before 0.7.0."}
              what: {type: string}
              target: {type: string}
              name: {type: string, description: "In the entry of a revocation, the name of the token whose ID is the `target`."}
              outcome: {type: string}
              from: {type: string, description: The client's address.}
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
    ReadPosition:
      type: object
      additionalProperties: false
      required: [adapter, position]
      properties:
        adapter: {type: string}
        position: {type: string, description: The saved position. An empty string means the beginning.}
        at: {type: string, description: When the position was saved.}
        set_by: {type: string, description: The operator who set the position. The field disappears when the adapter moves on.}
        pending: {type: string, description: A requested position that the adapter has not applied yet. An empty string means a reset.}
    RemapProgress:
      type: object
      properties:
        phase: {enum: [survey, records, leftovers, exports]}
        surveyed: {type: integer, format: int64, description: The messages that the survey has read.}
        read: {type: integer, format: int64, description: The messages or records that the current phase has handled.}
        total: {type: integer, format: int64, description: The messages that the phase `records` has to handle.}
        mappings: {type: array, items: {type: string}, description: The name and version of each mapping that is applied.}
        refused: {type: object, additionalProperties: {type: string}, description: The reason for each type that cannot be remapped.}
        in:
          type: object
          additionalProperties: {type: integer, format: int64}
          description: >-
            The number of compared `records`, and that of each outcome. Of the changed records in exported collections, `exported`
            counts those that go on to the exports, and `finished` the others.
        out:
          type: object
          additionalProperties: {type: integer, format: int64}
          description: The number of compared `records`, and that of each outcome.
        parts: {type: integer, format: int64, description: "The number of records with findings, which are numbered from 0."}
    RemapFindings:
      type: object
      required: [findings]
      properties:
        findings:
          type: array
          description: A remap lists the first 10,000 findings of each outcome, and all of the outcome `ledger`.
          items:
            type: object
            required: [direction, outcome, collection, key]
            properties:
              direction: {enum: [in, out]}
              outcome: {enum: [changed, edited, held, rejected, missing, leftover, ledger, finished, closed_short]}
              collection: {type: string, description: It is empty for the outcome `rejected`.}
              key: {type: string, description: "The record's key, or the ID of a rejected message."}
              reason: {type: string}
              fields:
                type: array
                description: The fields that differ. Only the first ten findings of each outcome have them.
                items:
                  type: object
                  properties:
                    field: {type: string}
                    before: {oneOf: [{not: {type: "null"}}, {type: "null"}]}
                    after: {oneOf: [{not: {type: "null"}}, {type: "null"}]}
              entries:
                type: array
                description: The reversal and the corrected entry of a ledger, each with `id` and `entry`.
                items: {type: object}
    AskedCommand:
      type: object
      additionalProperties: false
      required: [adapter, command, operation, revision]
      properties: &AskedCommand
        adapter: {type: string}
        command: {type: string}
        operation: {type: string}
        revision: {$ref: "#/components/schemas/Revision"}
    Letter:
      type: object
      required: [letter, adapter, direction, id, class, reason, state, revision]
      properties:
        letter: {type: string, description: "The name of the dead letter, for use in API paths."}
        adapter: {type: string}
        direction: {type: string, enum: [in, out, export], description: "The stage at which the item failed. `export` means that the mapping
            could not turn a record change into outbound operations."}
        id: {type: string, description: "The ID of the message, or the key of the outbound operation."}
        version: {type: string}
        type: {type: string}
        subject: {type: string}
        trace: {type: string}
        class: {type: string}
        reason: {type: string}
        body: {type: string, description: "The original or edited body. If `body_hash` is present, this is only the start of the body."}
        body_bytes: {type: integer, format: int64,
            description: The size of the complete body. It is present in lists and when the body is truncated.}
        body_hash: {type: string, description: "The hash of a body that was too large to store. You cannot edit or preview this dead letter.
            A replay reads an inbound message from its source again."}
        content_type: {type: string}
        mapping: {type: string}
        attempts: {type: integer, format: int64}
        first: {type: string}
        last: {type: string}
        state: {type: string, enum: [parked, replay, released, resolved, discarded], description: "`replay` means that a retry was
            requested. `released` means that the outbound operation is being sent and is not acknowledged yet."}
        group: {type: string, description: The ID of its group. It is absent in lists.}
        pointer: {type: string, description: "A JSON pointer to the value in the body that caused the failure, if that is known."}
        edited: {type: boolean}
        barrier: {type: string, description: "For the class `sequence`, identifies the stored sequence that a replay may override. If it
            starts with `confirm:`, a replay would overwrite a later change, and replays by filter or group skip the dead letter."}
        missing: {type: string, description: "The setting that the adapter's definition lacks, such as `effects.settle`. The hub retries the
            dead letter when the definition changes."}
        definition: {type: string, description: The hash of the definition that lacked the setting in `missing`.}
        revision: {type: integer, format: int64, description: The revision number of the body.}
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
        cut: {type: string, description: The cutoff time. The run compared changes up to this time.}
        verified_through: {type: string, description: Both systems agreed on all data up to this time.}
        compared: {type: integer, format: int64, description: equal + pending + open + explained}
        equal: {type: integer, format: int64}
        pending: {type: integer, format: int64,
            description: The number of items that differ because they are in transit or in the dead-letter queue.}
        open: {type: integer, format: int64}
        explained: {type: integer, format: int64}
        accuracy: {type: string, pattern: "^(1|0\\.[0-9]+)$", description: equal / compared}
        last_run: {type: string}
        passed: {type: boolean, description: "True if `result` is `passed`."}
        result: {enum: [passed, discrepancies, undecided, failed, paused, overdue], description: "`undecided` means that items stay pending
            from run to run, or that all are pending. `overdue` means that the last run is older than three intervals and a minute."}
        every_ms: {type: integer, format: int64}
        detail: {type: string, description: The reason why the last run failed.}
        undecided: {type: array, items: {type: string},
            description: "The first 100 keys that were pending in the previous run too. They block `verified_through`."}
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
        name: {type: string, description: The name of the reconciliation.}
        key: {type: string, description: "The record key. For a balance, the key is its dimension values joined by slashes."}
        id: {type: string, description: The ID of the item in the external system.}
        kind: {type: string, enum: [missing_here, missing_there, differs, unexpected]}
        fields:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [pointer, here, there]
            properties: {pointer: {type: string}, here: {oneOf: [{not: {type: "null"}}, {type: "null"}]},
                there: {oneOf: [{not: {type: "null"}}, {type: "null"}]}}
        first: {type: string}
        last: {type: string}
        state: {type: string, enum: [open, explained, resolved]}
        etag: {type: string, description: "Identifies the differing values, for `If-Match`."}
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
        complete: {type: boolean, description: False if the trace is truncated.}
        events:
          type: array
          items:
            type: object
            required: [time, what]
            properties:
              time: {type: string}
              what: {type: string, enum: [received, written, deleted, intended, sent, acknowledged, refused, parked, resolved, discarded, message]}
              adapter: {type: string}
              type: {type: string}
              subject: {type: string}
              collection: {type: string}
              key: {type: string}
              effect: {type: string}
              letter: {type: string}
              receipt: {oneOf: [{not: {type: "null"}}, {type: "null"}],
                  description: The external system's response to an acknowledged outbound operation.}
              detail: {type: string}

    RegionStatus:
      type: object
      additionalProperties: false
      required: [paired, problems]
      properties:
        paired: {type: boolean, description: "If false, the only other field is `problems`."}
        region: {type: string}
        number: {type: integer, format: int64}
        cluster: {type: string}
        revision: {type: integer, format: int64}
        primary: {type: string, description: "The region that holds the default home."}
        is_primary: {type: boolean}
        healthy: {type: boolean, description: "True if the cause is `none`."}
        cause: {type: string, description: "The code of the worst problem, `none`, or `stale` if this node's data may be out of date."}
        report_age_ms: {type: [integer, "null"], format: int64, description: The age of the region service's last heartbeat.}
        peer:
          type: object
          additionalProperties: false
          required: [region, number, cluster, joined, cluster_version_max, clock_offset_ms, last_page, silent_ms]
          properties:
            region: {type: string}
            number: {type: integer, format: int64}
            cluster: {type: [string, "null"]}
            joined: {type: boolean, description: "A page has arrived from the other region."}
            cluster_version_max: {type: integer, format: int64,
                description: "The newest cluster version that it supports, or 0 before the first page."}
            clock_offset_ms: {type: [integer, "null"], format: int64, description: "Its time minus this region's time."}
            last_page: {type: [string, "null"]}
            silent_ms: {type: [integer, "null"], format: int64}
        link:
          type: object
          additionalProperties: false
          required: [state, reason, lag_ms, merged, acknowledged, unacknowledged_ms, paused_until]
          properties:
            state: {enum: [up, waiting, down, stopped, paused, unknown], description: A link that is down recovers automatically.}
            reason: {oneOf: [{$ref: "#/components/schemas/CodedText"}, {type: "null"}]}
            lag_ms: {type: [integer, "null"], format: int64,
                description: "This region has every write that the other made up to this long ago."}
            merged: {type: integer, format: int64, description: "The other region's revision that has been merged here."}
            acknowledged: {type: integer, format: int64, description: "This region's revision that the other region has merged."}
            unacknowledged_ms: {type: integer, format: int64, description: "The age of the oldest commit after that revision."}
            paused_until: {type: [string, "null"]}
        lease:
          type: object
          additionalProperties: false
          required: [valid, remaining_ms, duration_ms, silence_ms, renewed_by]
          properties:
            valid: {type: boolean}
            remaining_ms: {type: integer, format: int64}
            duration_ms: {type: integer, format: int64}
            silence_ms: {type: integer, format: int64}
            renewed_by: {enum: [self, arbiter, peer], description: The other region's acknowledgements always renew it too.}
        hold:
          type: object
          additionalProperties: false
          required: [duration_ms, remaining_ms]
          properties:
            duration_ms: {type: integer, format: int64}
            remaining_ms: {type: integer, format: int64}
        arbiter:
          type: [object, "null"]
          additionalProperties: false
          required: [state, reason]
          properties:
            state: {enum: [ready, waiting, failing, marked_lost]}
            reason: {oneOf: [{$ref: "#/components/schemas/CodedText"}, {type: "null"}]}
        take_over:
          type: [object, "null"]
          description: The last take-over, if this region made it.
          additionalProperties: false
          required: [time, acknowledged]
          properties:
            time: {type: string}
            acknowledged: {type: boolean}
        homes:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [collection, home, holder]
            properties:
              collection: {type: [string, "null"], description: "Null for the default home."}
              home: {type: string, description: "The region where the home belongs."}
              holder: {type: string}
        conflicts:
          type: object
          additionalProperties: false
          required: [open, undecided, more]
          properties:
            open: {type: integer, format: int64}
            undecided: {type: integer, format: int64}
            more: {type: boolean, description: "Counting has stopped at 10,000."}
        problems:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [code, params, text, severity, mend]
            properties:
              code: {type: string}
              params: {type: object}
              text: {type: string}
              severity: {enum: [critical, warning]}
              mend: {type: string, description: "What to do."}
    RegionResult:
      type: object
      additionalProperties: false
      required: [result, revision, effects]
      properties: &RegionResult
        result: {type: string}
        revision: {type: integer, format: int64}
        effects: {type: array, items: {$ref: "#/components/schemas/CodedText"}}
    RegionPlan:
      type: object
      additionalProperties: false
      required: [action, plan, command, allowed, refusal, effects]
      properties: &RegionPlan
        action: {type: string}
        plan: {type: string}
        command: {type: string}
        etag: {type: string, description: "If the request has this value in `If-Match`, it fails with 412 when its effects have changed."}
        allowed: {type: boolean}
        refusal:
          type: [object, "null"]
          additionalProperties: false
          required: [code, detail, reason]
          properties:
            code: {type: string}
            detail: {type: string}
            reason: {type: string}
        effects: {type: array, items: {$ref: "#/components/schemas/CodedText"}}
    RegionConflict:
      type: object
      additionalProperties: false
      required: [id, collection, key, kind, rule, undecided, detected, expires, detail, winner, loser]
      properties:
        author: {$ref: "#/components/schemas/Author", description: "Who wrote `loser`. Lists leave it out."}
        call:
          type: object
          description: The call of a durable actor that wrote `loser`, as long as its receipt is kept. Lists leave it out.
          additionalProperties: false
          required: [method, operation]
          properties:
            method: {type: string}
            operation: {type: string, description: The call's idempotency key. A repetition needs a new one.}
            caller: {$ref: "#/components/schemas/Author"}
        id: {type: string}
        collection: {type: string}
        key: {type: string}
        kind: {enum: [concurrent_write, bound_broken, reversed_twice, fenced_write, late_turn]}
        rule: {enum: [last_writer_wins, keep_both, home_region]}
        undecided: {type: boolean, description: "True if the conflict stays until a person settles it."}
        detected: {type: string}
        expires: {type: [string, "null"]}
        detail: {type: string}
        winner:
          type: [object, "null"]
          additionalProperties: false
          required: [region, time, deleted]
          properties:
            region: {type: string}
            time: {type: string}
            deleted: {type: boolean}
        loser:
          type: object
          additionalProperties: false
          required: [region, time, deleted]
          properties:
            region: {type: string}
            time: {type: string}
            deleted: {type: boolean}
            value: {oneOf: [{not: {type: "null"}}, {type: "null"}], description: The losing value. Lists omit it.}
        current:
          type: [object, "null"]
          description: The record as it is now. Lists omit it.
          additionalProperties: false
          required: [version, value]
          properties:
            version: {type: integer, format: int64}
            value: {oneOf: [{not: {type: "null"}}, {type: "null"}]}
    RegionConflicts:
      type: object
      additionalProperties: false
      required: [conflicts, next]
      properties:
        conflicts: {type: array, items: {$ref: "#/components/schemas/RegionConflict"}}
        next: {type: [string, "null"]}
    CodedText:
      type: object
      additionalProperties: false
      required: [code, params, text]
      properties:
        code: {type: string, description: "A stable identifier of the sentence."}
        params: {type: object, description: "The values in the sentence."}
        text: {type: string, description: "The sentence in English."}
        warning: {type: boolean, description: "In a plan, true if it is a warning and false if it is a step."}
    PlannedChange:
      type: object
      additionalProperties: false
      required: [plan, command, effects]
      properties: &PlannedChange
        plan: {type: string, description: "What the action would do."}
        command: {type: string, description: "The equivalent command of the tool."}
        etag: {type: string, description: "Identifies the plan, for an action that takes it as `If-Match`."}
        effects: {type: array, items: {$ref: "#/components/schemas/CodedText"}}
        items: {type: array, items: {$ref: "#/components/schemas/CodedText"}, description: "For a repair, what it would do with each of
            the first 1,000 discrepancies."}
        count: {type: integer, format: int64, description: "For a group, the number of dead letters that would change."}
        revision: {type: integer, format: int64, description: "For a group, the revision to send with the action."}
        letters: {type: array, items: {type: string}, description: "For a group, the names of the first 20 dead letters."}
        action: {enum: [replace, create, none], description: "For a restore, what it does to the record."}
        current: {oneOf: [{$ref: "#/components/schemas/StoredVersion"}, {type: "null"}]}
        target: {$ref: "#/components/schemas/StoredVersion"}
    StoredVersion:
      type: object
      additionalProperties: false
      required: [version, revision, time, body]
      properties:
        version: {type: integer, format: int64}
        revision: {type: integer, format: int64}
        time: {$ref: "#/components/schemas/Time"}
        body: {type: string, description: "The value as JSON text."}
    Deletion:
      type: object
      additionalProperties: false
      required: [key, version, revision, time, deleted]
      properties: &Deletion
        key: {type: string}
        version: {type: integer, format: int64}
        revision: {type: integer, format: int64}
        author: {$ref: "#/components/schemas/Author"}
        time: {$ref: "#/components/schemas/Time"}
        deleted: {type: boolean}
    AdapterState:
      enum: [running, standby, starting, misconfigured, verifying, overdue, failing, breaker_open, no_node, not_defined, paused, quarantined,
             unknown]
      description: Only `running` means that the adapter is healthy. If several states apply, this is the last of them in this list.
    LetterGroup:
      type: object
      additionalProperties: false
      required: [group, adapter, direction, class, type, reason, pattern, count, parked, first, last, letter]
      properties:
        group: {type: string}
        adapter: {type: string}
        direction: {type: string}
        class: {type: string}
        type: {type: string}
        reason: {type: string, description: "The reason of the oldest dead letter."}
        pattern: {type: string, description: "The reason without numbers and IDs."}
        count: {type: integer, format: int64}
        parked: {type: integer, format: int64, description: "How many of them wait for a person. The others are being retried."}
        first: {type: string}
        last: {type: string}
        letter: {type: string, description: "The name of the oldest dead letter."}
    LetterGroupPage:
      type: object
      additionalProperties: false
      required: [total, groups, next]
      properties:
        total: {type: integer, format: int64, description: "The number of open dead letters in all groups."}
        groups: {type: array, items: {$ref: "#/components/schemas/LetterGroup"}}
        next: {$ref: "#/components/schemas/Next"}
    LetterGroupProgress:
      type: object
      additionalProperties: false
      required: [changed, remaining]
      properties: &LetterGroupProgress
        changed: {type: integer, format: int64}
        remaining: {type: integer, format: int64}
    PreviewedWrite:
      type: object
      additionalProperties: false
      required: [collection, key, action, before, after]
      properties:
        collection: {type: string}
        key: {type: string}
        action: {enum: [create, update, delete, append, unchanged]}
        before: {type: [string, "null"], description: "The stored value as JSON text."}
        after: {type: [string, "null"]}
    PreviewedSend:
      type: object
      additionalProperties: false
      required: [adapter, type, subject, body]
      properties:
        adapter: {type: string}
        type: {type: string}
        subject: {type: string}
        body: {type: string, description: "The document as JSON text."}
    ReplayPreview:
      type: object
      additionalProperties: false
      required: [outcome, writes, sends, warnings]
      properties:
        outcome: {enum: [accepted, fails, sends, unknown], description: "`sends` is the outcome of an outbound operation, which only the
            external system can accept or refuse. `unknown` means that the preview is incomplete, because of derived fields or an actor."}
        class: {type: string}
        reason: {type: string, description: "Why the replay would fail."}
        pointer: {type: string, description: "A JSON pointer to the value that would cause the failure."}
        writes: {type: array, items: {$ref: "#/components/schemas/PreviewedWrite"}}
        sends: {type: array, items: {$ref: "#/components/schemas/PreviewedSend"}}
        warnings: {type: array, items: {$ref: "#/components/schemas/CodedText"}}
    LoadedDefinition:
      type: object
      additionalProperties: false
      required: [node, hash, outdated, definition, mappings]
      properties:
        node: {type: integer, format: int64}
        hash: {type: string, description: Compare it with the hashes of the adapter's candidates.}
        outdated: {type: boolean, description: "The node's files have an error, so this is the last valid definition."}
        definition: {type: object, description: The TOML file as JSON.}
        mappings: {type: object, additionalProperties: {type: string}, description: "Each mapping as JSON text, by its file name."}
    SampleResult:
      type: object
      additionalProperties: false
      required: [ignored, complete, tested, failed, messages]
      properties:
        ignored: {type: boolean, description: The adapter would not read a file with this name.}
        complete: {type: boolean, description: "False if the test stopped after 10,000 messages or 30 seconds."}
        tested: {type: integer, format: int64}
        failed: {type: integer, format: int64}
        messages: {type: array, items: {type: object}, description: "Up to 20 failed messages and then up to 20 others, in the form of
            `mainstay map test --definition --json`."}
    FlowDirection:
      type: object
      additionalProperties: false
      required: [types, collections, per_minute, pending, unknown, parked, complete]
      properties:
        types: {type: array, items: {type: string}}
        collections: {type: array, items: {type: string}}
        per_minute: {type: [integer, "null"], format: int64, description: "Messages received, or operations acknowledged."}
        pending: {type: integer, format: int64}
        unknown: {type: integer, format: int64, description: "Pending operations that may already have been carried out."}
        parked: {type: integer, format: int64, description: "Dead letters that wait for a person."}
        complete: {type: boolean, description: "False if more than 1,000 operations are pending. `pending` and `unknown` are then lower
            bounds, and `oldest_pending` is absent."}
        oldest_pending: {type: string}
        backlog: {$ref: "#/components/schemas/Backlog"}
    AdapterFlow:
      type: object
      additionalProperties: false
      required: [adapter, kind, node, state, detail, delay_ms, discrepancies, verified_through, defined_here, in, out]
      properties:
        adapter: {type: string}
        kind: {type: string}
        node: {type: [integer, "null"], format: int64}
        state: {$ref: "#/components/schemas/AdapterState"}
        detail: {type: string}
        delay_ms: {type: [integer, "null"], format: int64, description: "The delay of the slowest heartbeat."}
        discrepancies: {type: [integer, "null"], format: int64, description: "Null if no reconciliation has run."}
        verified_through: {type: [string, "null"], description: "All its reconciliations have passed up to this time."}
        defined_here: {type: boolean, description: "False if this node has no definition, so that types and collections are not known."}
        in: {oneOf: [{$ref: "#/components/schemas/FlowDirection"}, {type: "null"}]}
        out: {oneOf: [{$ref: "#/components/schemas/FlowDirection"}, {type: "null"}]}
    FlowPicture:
      type: object
      additionalProperties: false
      required: [verified_through, window_ms, adapters]
      properties:
        verified_through: {type: [string, "null"], description: "All reconciliations have passed up to this time."}
        window_ms: {type: integer, format: int64, description: "The rates cover this period: a minute, or the last 5,000 commits."}
        adapters: {type: array, items: {$ref: "#/components/schemas/AdapterFlow"}}
    OutboundOperation:
      type: object
      additionalProperties: false
      required: [key, type, subject, state, created, attempt]
      properties:
        key: {type: string}
        type: {type: string}
        subject: {type: string}
        trace: {type: string}
        state: {enum: [waiting, sent, unknown]}
        created: {type: string}
        sent: {type: string}
        attempt: {type: integer, format: int64}
        detail: {type: string, description: "The last error."}
    OutboundOperationPage:
      type: object
      additionalProperties: false
      required: [operations, next]
      properties:
        operations: {type: array, items: {$ref: "#/components/schemas/OutboundOperation"}}
        paused: {type: boolean, description: Present while the adapter is paused. New changes enter the list only after it resumes.}
        next: {$ref: "#/components/schemas/Next"}
    TracedRecord:
      type: object
      additionalProperties: false
      required: [collection, key]
      properties:
        collection: {type: string}
        key: {type: string}
    TraceItem:
      type: object
      additionalProperties: false
      required: [time, name, records]
      properties:
        time: {type: string}
        name: {type: string, description: "The ID of the message, or the key of the operation, dead letter or record."}
        subject: {type: string}
        records: {type: array, items: {$ref: "#/components/schemas/TracedRecord"}}
        took_ms: {type: integer, format: int64, description: "The time until the acknowledgement."}
        attempts: {type: integer, format: int64}
    TraceStep:
      type: object
      additionalProperties: false
      required: [time, until, kind, state, type, count, text, items]
      properties:
        time: {type: string}
        until: {type: string, description: "The time of the last item."}
        kind: {enum: [received, written, dead_letter, sent, actor], description: "`written` is a write that no message caused."}
        state: {enum: [done, pending, unknown, failed, discarded, resolved, left_out, kept], description: "`left_out` means that an export
            or a follow rule does not select the record. `kept` means that an actor has handled the record, and may hold it back."}
        adapter: {type: string}
        actor_kind: {type: string}
        actor: {type: string, description: The key of the actor.}
        place: {enum: [follow_rule, mailbox], description: Where a change waits for an actor.}
        type: {type: string, description: "The type of the message or operation. If there is none, the collection."}
        count: {type: integer, format: int64}
        text: {type: string}
        items: {type: array, items: {$ref: "#/components/schemas/TraceItem"}, description: "The first 50."}
        why: {type: string, description: "Why it waits: the state of the adapter or service, behind_letter, retrying, deferred or queued.
            For an export that leaves it out: since, filter, status or mapping. For `kept`: state, or expired if the turn is unknown."}
        detail: {type: string}
        direction: {type: string}
        letter: {type: string}
        group: {type: string}
        class: {type: string}
        mentions: {type: boolean, description: "True if the dead letter was found only because it contains the key."}
        not_sent_to: {type: array, items: {type: string}, description: "The adapters that cannot send the change while the dead letter is
            open."}
    TraceSummary:
      type: object
      additionalProperties: false
      required: [key, complete, status, verdict, steps]
      properties:
        key: {type: string}
        complete: {type: boolean}
        status: {enum: [blocked, in_progress, discarded, unknown, done]}
        verdict: {$ref: "#/components/schemas/CodedText"}
        steps: {type: array, items: {$ref: "#/components/schemas/TraceStep"}}
    Exposure:
      type: object
      description: What a disaster would lose right now.
      additionalProperties: false
      required: [state, service, restorable_until, lost_ms, lost_commits, text]
      properties:
        state: {enum: [protected, behind, failing, unknown, no_backup], description: "`behind` means that a write has not been saved for
            more than a minute, or that the service has not confirmed its backup."}
        cause: {type: string, description: "One of none, late, not_confirmed, not_running, stale, repository_error, repository_missing,
            repository_wrong, repository_diverged, files_lost, definitions_differ or drill_failed."}
        damaged: {type: boolean, description: "True if backups are damaged or lost, or if the last drill failed. Lost restore points count
            until they are acknowledged, even in the state `protected`."}
        report_age_ms: {type: [integer, "null"], format: int64,
            description: The age of the service's last report. An idle service reports hourly.}
        service: {type: [string, "null"]}
        restorable_until: {type: [string, "null"]}
        lost_ms: {type: [integer, "null"], format: int64,
            description: "The age of the oldest write that is not saved. Null if it is unknown, or if there
            is no backup."}
        lost_commits: {type: [integer, "null"], format: int64,
            description: "The number of commits that are not saved. Above 2,000, it is an upper
            bound."}
        text: {type: string}
    RestorableWindow:
      type: object
      additionalProperties: false
      required: [from, until]
      properties:
        from: {type: string}
        until: {type: string}
        first_entry: {type: integer, format: int64}
        last_entry: {type: integer, format: int64, description: The last log entry of the period when the repository was listed.}
    LostRestorePoints:
      type: object
      description: A period that could once be restored, and has vanished without being pruned. It is shown until it is acknowledged.
      additionalProperties: false
      required: [from, until, number]
      properties:
        from: {type: string}
        until: {type: string}
        first_entry: {type: integer, format: int64}
        last_entry: {type: integer, format: int64}
        number: {type: integer, format: int64, description: A loss that is found later has a higher number.}
    RestorableHole:
      type: object
      additionalProperties: false
      required: [from, until, kind]
      properties:
        from: {type: string}
        until: {type: string}
        kind: {enum: [lost, not_kept], description: "`lost` means that log files are missing. `not_kept` means that they were pruned or
            never archived."}
    ListedBackup:
      type: object
      additionalProperties: false
      required: [set, kind, at, entry]
      properties:
        set: {type: string}
        kind: {enum: [full, increment]}
        at: {type: string}
        entry: {type: integer, format: int64}
        until: {type: string, description: "The archived log continues from this backup up to this time."}
        bytes: {type: integer, format: int64}
        damage: {type: string, description: "Why the backup cannot be used."}
        verified_at: {type: string, description: When the service last read the backup back and compared it with its checksums.}
        damaged_log: {type: array, items: {type: string}, description: The damaged log files between this backup and the next one.}
        unchecked_log: {type: integer, format: int64, description: "The number of log files between this backup and the next one that a
            restore needs, but that have no checksum. If it is present, the backup is only partly verified."}
    ServiceRecovery:
      type: object
      additionalProperties: false
      required: [service, exposure, listed_at, windows, holes, sets, sets_total]
      properties:
        service: {type: string}
        exposure: {$ref: "#/components/schemas/Exposure"}
        repository: {type: string}
        listed_at: {type: [string, "null"], description: "When the repository was last listed. If it is null, the lists are not known."}
        listing_problem: {type: string, description: "Why the last attempt to list it failed."}
        windows: {type: array, items: {$ref: "#/components/schemas/RestorableWindow"}}
        unconfirmed: {type: array, items: {$ref: "#/components/schemas/RestorableWindow"}, description: "The periods that were last listed,
            if a failed drill, a damaged file or a lost repository contradicts them. `windows` is then empty."}
        holes: {type: array, items: {$ref: "#/components/schemas/RestorableHole"}}
        lost_restore_points: {type: array, items: {$ref: "#/components/schemas/LostRestorePoints"}}
        verifying: {type: boolean, description: True while a requested verification has no result yet.}
        next_verification: {type: string, description: "When the next round of rereading was due, as of `listed_at`."}
        sets: {type: array, items: {$ref: "#/components/schemas/ListedBackup"}, description: "The newest 200 and older damaged ones,
            newest first."}
        sets_total: {type: integer, format: int64}
    Recovery:
      type: object
      description: The first exposure is that of the service that would lose the least.
      additionalProperties: false
      required: [exposure, services]
      properties:
        exposure: {$ref: "#/components/schemas/Exposure"}
        services: {type: array, items: {$ref: "#/components/schemas/ServiceRecovery"}}
    ReleaseFigures:
      type: object
      description: The medians of the measurements of one node with one release.
      additionalProperties: false
      required: [read_us, write_us, memory_kib, windows]
      properties:
        read_us: {type: [integer, "null"], format: int64}
        write_us: {type: [integer, "null"], format: int64}
        memory_kib: {type: [integer, "null"], format: int64}
        windows: {type: integer, format: int64, description: "The number of measurements."}
    ReleaseComparison:
      type: object
      additionalProperties: false
      required: [verdict, old, new, reads, writes, memory]
      properties:
        verdict: {enum: [unknown, incomparable, as_good, slower, unclear, leaking]}
        old: {oneOf: [{$ref: "#/components/schemas/ReleaseFigures"}, {type: "null"}]}
        new: {oneOf: [{$ref: "#/components/schemas/ReleaseFigures"}, {type: "null"}]}
        reads: {type: [number, "null"], description: "How many times as long reads take, relative to the other nodes at the same time."}
        writes: {type: [number, "null"]}
        memory: {type: [number, "null"]}
    NodeProgress:
      type: object
      additionalProperties: false
      required: [node, release, installed, ready_since, connected, step, figures]
      properties:
        node: {type: integer, format: int64}
        release: {type: string}
        installed: {type: array, items: {type: string}}
        ready_since: {type: [string, "null"]}
        connected: {type: boolean}
        step: {enum: [idle, waiting, rehearsing, restarting, watching, done, returning, returned, failed]}
        problem: {type: string}
        figures: {oneOf: [{$ref: "#/components/schemas/ReleaseComparison"}, {type: "null"}]}
    PossibleAction:
      type: object
      additionalProperties: false
      required: [possible]
      properties:
        possible: {type: boolean}
        reason: {$ref: "#/components/schemas/CodedText"}
    PossibleActions:
      type: object
      additionalProperties: false
      required: [pause, resume, back, finalize]
      properties:
        pause: {$ref: "#/components/schemas/PossibleAction"}
        resume: {$ref: "#/components/schemas/PossibleAction"}
        back: {$ref: "#/components/schemas/PossibleAction"}
        finalize: {$ref: "#/components/schemas/PossibleAction"}
    UpgradeProgress:
      type: object
      additionalProperties: false
      required: [upgrade, outcome, cluster_version, version_to_finalize, question, actions, nodes]
      properties:
        upgrade: {$ref: "#/components/schemas/LastUpgrade"}
        outcome: {enum: [done, rolled_back, null]}
        state: {enum: [idle, running, waiting, done, rolled_back, unknown]}
        cause: {type: string, description: "The code of the question, `none`, or `stale` if this node's data may be out of date."}
        report_age_ms: {type: [integer, "null"], format: int64, description: The time since the upgrade's last step.}
        cluster_version: {type: integer, format: int64}
        version_to_finalize: {type: [integer, "null"], format: int64,
            description: "A newer cluster version that all nodes support, if no upgrade will
            raise it."}
        question: {oneOf: [{$ref: "#/components/schemas/CodedText"}, {type: "null"}], description: "What a person needs to decide."}
        actions: {$ref: "#/components/schemas/PossibleActions"}
        nodes: {type: array, items: {$ref: "#/components/schemas/NodeProgress"}}
    Collection:
      type: object
      required: [name, version, revision, declaration, records, tombstones, bytes, indexes]
      additionalProperties: false
      properties:
        name: {type: string}
        version: {$ref: "#/components/schemas/Version"}
        revision: {$ref: "#/components/schemas/Revision"}
        declaration: {$ref: "#/components/schemas/Declaration"}
        records: {type: integer, format: int64, description: "The number of records, excluding deleted records."}
        managed: {type: boolean, description: True if only Mainstay itself can write to the collection.}
        tombstones: {type: integer, format: int64}
        bytes: {type: integer, format: int64, description: "The total size of the record values, excluding deleted records."}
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
      properties: &Written
        version: {$ref: "#/components/schemas/Version"}
        revision: {$ref: "#/components/schemas/Revision"}
        created: {type: boolean}
        operation: {type: string}
      examples: [{version: 2, revision: 17, created: false, operation: op-1}]

    Author:
      type: object
      description: Who made a change. Changes from before cluster version 4 have no author.
      required: [kind, name]
      additionalProperties: false
      properties:
        kind: {type: string, enum: [person, token, anonymous, adapter, service, actor]}
        name: {type: string}
        token: {type: string, description: The ID of the token.}
        note: {type: string, description: "The caller's own statement from Mainstay-Note, which Mainstay does not verify."}
        via: {type: string, description: The adapter whose dead letter the author replayed.}
    Record:
      type: object
      required: [key, version, revision, value]
      additionalProperties: false
      properties: &Record
        key: {type: string}
        version: {$ref: "#/components/schemas/Version"}
        revision: {$ref: "#/components/schemas/Revision"}
        author: {$ref: "#/components/schemas/Author"}
        value: {oneOf: [{not: {type: "null"}}, {type: "null"}]}
    AnswerGap:
      type: object
      required: [code, text, names]
      properties:
        code: {type: string, description: "Why the answer is partial, such as no_access or purged."}
        effect: {type: string, enum: [missing, excess], description: "Whether something may be missing, or the answer may only be too large."}
        text: {type: string}
        names: {type: array, items: {type: string}, description: "Up to 20 affected collections, locations or documents."}

    StockAnswer:
      type: object
      required: [complete, gaps, count, rows]
      properties:
        complete: {type: boolean}
        gaps: {type: array, items: {$ref: "#/components/schemas/AnswerGap"}}
        count: {type: integer, format: int64}
        rows: {type: array, items: {$ref: "#/components/schemas/StockRow"}}
        names: {$ref: "#/components/schemas/AnswerNames"}
        until: {type: string, description: "The first moment that does not count."}
        late: {type: integer, format: int64, description: "The counted entries that were posted after that moment."}
        undated: {type: integer, format: int64, description: "The entries that were dated by their commit, whether they count or not."}
        entries: {type: array, items: {$ref: "#/components/schemas/StockEntry"}, description: "Each end of an entry that counts."}

    StockEntry:
      type: object
      required: [id, time, posted, reason, change, position]
      properties:
        id: {type: string}
        time: {type: string, description: "The time from which the entry counts."}
        posted: {type: string}
        reason: {type: string}
        change: {type: string}
        position: {$ref: "#/components/schemas/Dimensions"}

    StockRow:
      type: object
      required: [quantity]
      properties:
        item: {type: string}
        lot: {type: string}
        location: {type: string}
        location_type: {type: string}
        unit: {type: string}
        quantity: {type: string}
      additionalProperties: {type: string}

    OrdersAnswer:
      type: object
      required: [complete, gaps, count, rows, counts, next]
      properties:
        complete: {type: boolean}
        gaps: {type: array, items: {$ref: "#/components/schemas/AnswerGap"}}
        count: {type: integer, format: int64}
        rows: {type: array, items: {$ref: "#/components/schemas/OrderRow"}}
        names: {$ref: "#/components/schemas/AnswerNames"}
        counts: {type: object, additionalProperties: {type: integer, format: int64}, description: The number of orders for each progress.}
        overdue: {type: integer, format: int64, description: The number of overdue orders.}
        next: {$ref: "#/components/schemas/Next"}

    OrderRow:
      type: object
      required: [key, order, customer, customer_reference, ordered, requested, status, progress, is_open, percent, lines]
      properties:
        key: {type: string}
        order: {type: string}
        customer: {type: string}
        customer_reference: {type: string}
        ordered: {type: string}
        requested: {type: string}
        status: {type: string}
        progress: {type: string, enum: [unshipped, partial, unknown, shipped, closed, cancelled, draft]}
        is_open: {type: boolean}
        percent: {type: integer, format: int64}
        due: {type: string, description: "The earliest requested date of an open line, or else that of the order."}
        overdue: {type: boolean}
        copy_of: {type: string, description: "The key of the order from which the hub created this one."}
        counted_as: {type: string, description: "With `key`: the ERP's copy, whose progress this row shows."}
        shipments: {type: array, items: {$ref: "#/components/schemas/OrderShipment"}, description: "Only with `key`."}
        moves:
          type: array
          description: >-
            Only with `key`. It is empty unless stock moves correct the shipments. Each has `key`, `kind` (departure, reversal or return),
            `time`, `shipment`, `item`, `unit`, and the signed `quantity`.
          items: {type: object, additionalProperties: {type: string}}
        lines: {type: array, items: {$ref: "#/components/schemas/OrderLine"}}

    OrderShipment:
      type: object
      required: [key, shipment, status, shipped_at]
      properties:
        key: {type: string}
        shipment: {type: string}
        status: {type: string}
        shipped_at: {type: string}
        carrier: {type: string}
        tracking: {type: string}
        lines:
          type: array
          description: "The lines of this order. Each has `item`, `quantity` and `unit`."
          items: {type: object, additionalProperties: {type: string}}

    OrderLine:
      type: object
      required: [line, item, unit, quantity, shipped, cancelled, open]
      properties:
        line: {type: string}
        item: {type: string}
        unit: {type: string}
        quantity: {type: string}
        shipped: {type: string, description: "It is empty if it is unknown."}
        cancelled: {type: string}
        open: {type: string, description: "It is empty if it is unknown."}
        due: {type: string, description: "The requested date of the line, or else that of the order."}
        overdue: {type: boolean}

    RecallAnswer:
      type: object
      required: [complete, gaps, count, rows, known, lots, customers]
      properties:
        complete: {type: boolean}
        gaps: {type: array, items: {$ref: "#/components/schemas/AnswerGap"}}
        count: {type: integer, format: int64}
        rows: {type: array, items: {$ref: "#/components/schemas/RecallRow"}}
        names: {$ref: "#/components/schemas/AnswerNames"}
        known: {type: boolean, description: "Whether a move, a production record, a receipt or a shipment names the lot."}
        similar: {type: array, items: {$ref: "#/components/schemas/RecallLot"}, description: "The lots that an unknown lot may mean."}
        receipts:
          type: array
          description: >-
            The receipt lines of a lot that no other record names. Each has `key`, `receipt`, `status`, `supplier`, `received_at`, `item`,
            `lot`, `received` and `unit`.
          items: {type: object, additionalProperties: {type: string}}
        unknown_customer: {$ref: "#/components/schemas/RecallCustomer"}
        lots: {type: array, items: {type: string}}
        customers: {type: array, items: {$ref: "#/components/schemas/RecallCustomer"}}
        balanced: {type: boolean, description: "Whether the lots have moves, and documents explain all of them."}
        totals: {type: array, items: {$ref: "#/components/schemas/RecallTotal"}}
        returns: {type: array, items: {$ref: "#/components/schemas/RecallReturn"}}
        remainders: {type: array, items: {$ref: "#/components/schemas/RecallRemainder"}}
        requested: {type: array, items: {$ref: "#/components/schemas/RecallLot"}, description: "The lots that the recall starts from."}
        links: {type: array, items: {$ref: "#/components/schemas/RecallLink"}, description: "The steps from each lot to the next."}
        sources: {type: array, items: {$ref: "#/components/schemas/RecallLink"}, description: "The relabels that led to a requested lot."}
        stock: {type: array, items: {$ref: "#/components/schemas/RecallPosition"}, description: "Where the remaining goods are."}

    RecallLot:
      type: object
      required: [item, lot]
      properties:
        item: {type: string}
        lot: {type: string}

    RecallLink:
      type: object
      required: [item, lot, from_item, from_lot, via, document]
      properties:
        item: {type: string}
        lot: {type: string}
        from_item: {type: string}
        from_lot: {type: string}
        via: {type: string, enum: [production, relabel, number], description: "`number` leads to another code of the same goods."}
        document: {type: string, description: "The production order."}
        gaps: {type: array, items: {type: string}, description: "The codes of the gaps that concern it, if there are any."}

    RecallPosition:
      type: object
      required: [item, lot, unit, place, quantity]
      properties:
        item: {type: string}
        lot: {type: string}
        unit: {type: string}
        place: {type: string, enum: [on_hand, in_transit, in_production]}
        location: {type: string}
        production_order: {type: string}
        quantity: {type: string}

    RecallRow:
      type: object
      required: [shipment, status, shipped_at, order, customer, item, lot, quantity, unit, collection, key]
      properties:
        shipment: {type: string}
        status: {type: string}
        shipped_at: {type: string}
        order: {type: string}
        customer: {type: string}
        item: {type: string}
        lot: {type: string}
        quantity: {type: string}
        unit: {type: string}
        collection: {type: string}
        key: {type: string}
        gaps: {type: array, items: {type: string}, description: "The codes of the gaps that concern it, if there are any."}

    RecallCustomer:
      type: object
      required: [customer, shipments]
      properties:
        customer: {type: string}
        shipments: {type: integer, format: int64}
        totals: {type: array, items: {$ref: "#/components/schemas/RecallTotal"}}
        gaps: {type: array, items: {type: string}, description: "The codes of the gaps that concern it, if there are any."}

    RecallTotal:
      type: object
      required: [item, unit, shipped, returned]
      properties:
        item: {type: string}
        unit: {type: string}
        shipped: {type: string}
        returned: {type: string}
        lot: {type: string, description: "A customer's totals have no lot and no stock."}
        in_transit: {type: string}
        on_hand: {type: string}
        in_production: {type: string}
        written_off: {type: string}
        gaps: {type: array, items: {type: string}, description: "The codes of the gaps that concern it, if there are any."}

    RecallReturn:
      type: object
      required: [shipment, time, order, customer, item, lot, quantity, unit, key]
      properties:
        shipment: {type: string}
        time: {type: string}
        order: {type: string}
        customer: {type: string}
        item: {type: string}
        lot: {type: string}
        quantity: {type: string}
        unit: {type: string}
        key: {type: string}
        gaps: {type: array, items: {type: string}, description: "The codes of the gaps that concern it, if there are any."}

    RecallRemainder:
      type: object
      required: [code, lot, item, quantity, unit, document]
      properties:
        code: {type: string}
        lot: {type: string}
        item: {type: string}
        quantity: {type: string}
        unit: {type: string}
        document: {type: string}

    AnswerNames:
      type: object
      description: The names of the codes in the answer. It is absent if no name is known.
      properties:
        items: {type: object, additionalProperties: {type: string}}
        parties: {type: object, additionalProperties: {type: string}}
        locations: {type: object, additionalProperties: {type: string}}

    SearchAnswer:
      type: object
      required: [complete, gaps, count, rows]
      properties:
        complete: {type: boolean}
        gaps: {type: array, items: {$ref: "#/components/schemas/AnswerGap"}}
        count: {type: integer, format: int64}
        rows: {type: array, items: {$ref: "#/components/schemas/SearchRow"}}
        names: {$ref: "#/components/schemas/AnswerNames"}

    SearchRow:
      type: object
      required: [collection, key, match, index, version, revision, time, value]
      properties:
        collection: {type: string}
        key: {type: string}
        match: {type: string, enum: [key, index, prefix, field, rejected]}
        index: {type: string}
        version: {type: integer, format: int64}
        revision: {type: integer, format: int64}
        time: {type: string}
        value: {oneOf: [{not: {type: "null"}}, {type: "null"}], description: The stored value.}

    RecordPage:
      type: object
      required: [records, next]
      additionalProperties: false
      properties:
        records: {type: array, items: {$ref: "#/components/schemas/ListedRecord"}}
        count: {type: integer, format: int64, description: "With `count=true`, the number of records in the whole list."}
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
              author: {$ref: "#/components/schemas/Author"}
              turn:
                type: object
                description: "For the state of an actor, the call or message that caused the change."
                additionalProperties: false
                required: [method]
                properties: {method: {type: string}, caller: {$ref: "#/components/schemas/Author"}}
              time: {$ref: "#/components/schemas/Time"}
              type: {type: string, enum: [put, delete]}
              value: {oneOf: [{not: {type: "null"}}, {type: "null"}], description: The value of this version. It is absent for a deletion.}
        next: {type: [integer, "null"], format: int64,
            description: "The value to send as `before` for the next page, or null on the last page."}

    EntryBody:
      description: >-
        A transfer of a quantity between two balances. Give each dimension as a string, either once at the top level, or in both `from`
        and `to`.
      type: object
      required: [quantity, from, to]
      properties:
        quantity: {oneOf: [{$ref: "#/components/schemas/Quantity"}, {type: number}], description: "A quantity greater than 0, with no more
            decimal places than the ledger's scale."}
        from: {$ref: "#/components/schemas/Dimensions"}
        to: {$ref: "#/components/schemas/Dimensions"}
        reverses: {type: string, description: The ID of the entry that this entry reverses exactly.}
        data: {oneOf: [{not: {type: "null"}}, {type: "null"}], description: Any JSON value.}
      additionalProperties: true
    NewEntry:
      description: An EntryBody with its ID.
      type: object
      required: [id, quantity, from, to]
      properties:
        id: {type: string, description: An ID chosen by the client. It ensures that the entry is posted only once.}
        quantity: {oneOf: [{$ref: "#/components/schemas/Quantity"}, {type: number}]}
        from: {$ref: "#/components/schemas/Dimensions"}
        to: {$ref: "#/components/schemas/Dimensions"}
        reverses: {type: string}
        data: {oneOf: [{not: {type: "null"}}, {type: "null"}]}
      additionalProperties: true
    Posted:
      type: object
      required: [revision, operation, results]
      additionalProperties: false
      properties:
        revision: {type: integer, format: int64, description: "The revision of the commit, or 0 if all entries already existed."}
        operation: {type: string}
        results:
          type: array
          items:
            type: object
            required: [id, created]
            additionalProperties: false
            properties:
              id: {type: string}
              created: {type: boolean, description: False if the entry already existed with the same content.}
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
              author: {$ref: "#/components/schemas/Author"}
              time: {$ref: "#/components/schemas/Time"}
              change: {type: string, description: "With a filter, the signed amount by which the entry changes the matching balances."}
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
            description: >-
              A balance. It has one string field for each dimension that is not summed over, in addition to the fields listed here. A
              dimension that is named `revision` is in the field `dimensions[revision]`.
            required: [quantity, revision]
            properties:
              quantity: {$ref: "#/components/schemas/Quantity"}
              revision: {type: integer, format: int64,
                  description: "The revision of the last change. For a sum, this is the newest revision of its
                  parts."}
            additionalProperties: true
        next: {$ref: "#/components/schemas/Next"}

    RecordCondition:
      type: object
      required: [collection, key]
      additionalProperties: false
      description: Specify at least one condition. All specified conditions must be met.
      properties: &RecordCondition
        collection: {type: string}
        key: {type: string}
        version: {type: [integer, "null"], not: {type: "null"}, format: int64, minimum: 1,
            description: Require the record to exist with this version.}
        exists: {type: [boolean, "null"], not: {type: "null"}, const: true}
        absent: {type: [boolean, "null"], not: {type: "null"}, const: true}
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
              equals: {oneOf: [{not: {type: "null"}}, {type: "null"}],
                  description: "The required value. Values are compared as JSON, so 1.0 equals 1."}
    BalanceCondition:
      type: object
      required: [ledger, at, at_least]
      additionalProperties: false
      properties: &BalanceCondition
        ledger: {type: string}
        at: {$ref: "#/components/schemas/Dimensions"}
        at_least: {oneOf: [{$ref: "#/components/schemas/Quantity"}, {type: number}]}
    RecordValue:
      type: object
      required: [collection, key, value]
      additionalProperties: false
      properties: {collection: {type: string}, key: {type: string}, value: {oneOf: [{not: {type: "null"}}, {type: "null"}]}}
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
      description: A write with exactly one of the fields put, patch, delete or post.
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
        revision: {type: integer, format: int64, description: "The revision of the commit, or 0 if nothing changed."}
        operation: {type: string}
        results: {type: array, items: {$ref: "#/components/schemas/WriteResult"}}
    WriteResult:
      type: object
      required: [version, created, changed]
      additionalProperties: false
      properties:
        version: {$ref: "#/components/schemas/Version"}
        created: {type: boolean}
        changed: {type: boolean, description: False if the write changed nothing.}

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
            description: A write with exactly one of the fields put, patch, delete or post, and its arguments.
            properties:
              put: {$ref: "#/components/schemas/RecordValue"}
              patch: {$ref: "#/components/schemas/RecordValue"}
              delete: {$ref: "#/components/schemas/RecordName"}
              post: {$ref: "#/components/schemas/LedgerPost"}
              conditions: {type: array, maxItems: 256, items: {$ref: "#/components/schemas/Condition"}}
              operation: {type: string, minLength: 1, maxLength: 128, description: The idempotency key of this write.}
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
              status: {type: integer, format: int64,
                  description: The HTTP status that this write would have received as a separate request.}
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
        author: {$ref: "#/components/schemas/Author"}
        position: {type: integer, format: int64, minimum: 0,
            description: "The position of this change among the changes of its commit that the feed
            includes."}
        of: {type: integer, format: int64, minimum: 1}
        collection: {type: string}
        key: {type: string}
        type: {type: string, enum: [put, delete]}
        version: {$ref: "#/components/schemas/Version"}
        time: {$ref: "#/components/schemas/Time"}
        operation: {type: string}
        value: {oneOf: [{not: {type: "null"}}, {type: "null"}], description: The value after this change. It is absent for a deletion.}
    ChangePage:
      type: object
      required: [changes, next]
      additionalProperties: false
      properties:
        changes: {type: array, items: {$ref: "#/components/schemas/Change"}}
        next: {type: integer, format: int64, description: The value to send as `after` in the next request.}

    Operation:
      type: object
      required: [operation, state]
      additionalProperties: false
      properties:
        operation: {type: string}
        state: {type: string, enum: [committed, refused, fenced]}
        only_in_region: {type: string, description: "In a pair, the region that has fenced or rejected the write. If the write was also sent
            to the other region, it may be applied there."}
        revision: {type: integer, format: int64, description: "For a committed write, the revision of the commit, or 0 if nothing changed."}
        results: {type: array, items: {$ref: "#/components/schemas/WriteResult"}, description: "For a committed operation, one result for
            each write. It is omitted if the token cannot access all changed collections."}
        error: {type: string, description: "For a rejected write, the name of the error."}
        detail: {type: string, description: "For a rejected write, the reason. It is omitted if the token is limited to specific
            collections."}
        time: {$ref: "#/components/schemas/Time"}

    NewMember:
      type: object
      additionalProperties: false
      required: [id, incarnation, peer_address, api_address]
      properties:
        id: {type: integer, format: int64, minimum: 1, maximum: 65535}
        incarnation: {type: string, description: "The incarnation of the new node's data directory. To get it, send GET /v1/cluster to the
            new node."}
        peer_address: {type: string}
        api_address: {type: string}
    AdminResult:
      type: object
      required: [result]
      additionalProperties: false
      properties: &AdminResult {result: {type: string, description: A description of the result for people.}}
    Diagnosis:
      type: object
      additionalProperties: false
      required: [node, time, verdict, summary, counts, fault_tolerance, findings, unchecked]
      properties:
        node: {type: integer, format: int64, description: The node that responded.}
        time: {type: string, description: The cluster time of the diagnosis.}
        verdict: {enum: [healthy, unknown, paused, warning, critical], description: "The worst severity. Without a warning, it is `paused`
            if an adapter, a service or a kind of actor is paused, or else `unknown` if `unchecked` is not empty."}
        summary: {type: string, description: The verdict as a sentence.}
        serving: {type: boolean, description: "Whether a leader reports a quorum, and at least one voter is ready for clients."}
        counts:
          type: object
          additionalProperties: false
          required: [critical, warning, note]
          properties:
            critical: {type: integer, format: int64}
            warning: {type: integer, format: int64}
            note: {type: integer, format: int64}
        fault_tolerance:
          type: object
          additionalProperties: false
          required: [voters, quorum, voters_ready, failures_tolerated]
          properties:
            voters: {type: integer, format: int64}
            quorum: {type: integer, format: int64}
            voters_ready: {type: [integer, "null"], format: int64,
                description: The voters that are known to be ready. Null without a report from the
                leader.}
            voters_draining: {type: integer, format: int64,
                description: The voters that are not ready only because they drain. They count toward the quorum.}
            failures_tolerated: {type: [integer, "null"], format: int64,
                description: How many more voters can fail. Null without a report from the
                leader.}
        findings:
          type: array
          description: The findings, the worst first.
          items:
            type: object
            additionalProperties: false
            required: [code, severity, subject, params, meaning, evidence, risk, fix, runbook]
            properties:
              code: {type: string, description: The stable name of the condition.}
              severity: {enum: [critical, warning, note]}
              subject: {type: string, description: What the finding is about.}
              params: {type: object, description: "The facts of the finding, such as `node`, `adapter` or `count`. The names are stable for
                  each code."}
              meaning: {type: string, description: What the condition means.}
              evidence: {type: string, description: What was observed.}
              risk: {type: string, description: What can happen.}
              fix: {type: string, description: What to do.}
              runbook: {type: string, description: The section of the manual that explains how to respond.}
        unchecked:
          type: array
          description: What could not be checked.
          items:
            type: object
            additionalProperties: false
            required: [what, reason, node, detail]
            properties:
              what: {type: string, description: "A node, an API path or a backup service."}
              reason: {enum: [no_link, silent, no_metrics, forbidden, failed, backup_pending]}
              node: {type: [integer, "null"], format: int64}
              detail: {type: string}
    ZoneSurvey:
      type: object
      additionalProperties: false
      required: [node, leader, voters, quorum, zones, unlabelled, unknown, links]
      properties:
        node: {type: integer, format: int64, description: The node that responded.}
        leader: {type: [integer, "null"], format: int64}
        voters: {type: integer, format: int64}
        quorum: {type: integer, format: int64}
        zones:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [name, nodes, voters, voters_ready, has_leader, isolated, state, layout_survives_loss, survives_loss_now]
            properties:
              name: {type: string}
              nodes: {type: array, items: {type: integer, format: int64}}
              voters: {type: integer, format: int64}
              voters_ready: {type: integer, format: int64}
              has_leader: {type: boolean}
              isolated: {type: boolean, description: Whether a drill isolates the zone. Nodes of other zones see such a zone as `down`.}
              state: {enum: [ready, degraded, down, isolated]}
              layout_survives_loss: {type: boolean, description: Whether the voters outside the zone are numerous enough for a quorum.}
              survives_loss_now: {type: boolean, description: "Whether enough voters outside the zone are known to be ready or draining, to
                  reach each other and to have free disk space."}
        unlabelled: {type: array, items: {type: integer, format: int64}, description: The members without a zone.}
        unknown: {type: array, items: {type: integer, format: int64}, description: The members whose zone no running node has learned yet.}
        links:
          type: array
          description: One entry for each two zones.
          items:
            type: object
            additionalProperties: false
            required: [zones, connected, rtt_ms]
            properties:
              zones: {type: array, items: {type: string}, minItems: 2, maxItems: 2}
              connected: {type: boolean, description: Whether the running nodes of both zones are known to be connected to each other.}
              rtt_ms: {type: [number, "null"], description: The longest round-trip time between two of their nodes.}
    SurveyOfNodes:
      type: object
      additionalProperties: false
      required: [node, cluster, leader, time, nodes]
      properties:
        node: {type: integer, format: int64, description: The node that responded.}
        cluster: {type: string, description: The cluster ID.}
        leader: {type: [integer, "null"], format: int64}
        time: {type: string, description: The cluster time.}
        nodes: {type: array, items: {$ref: "#/components/schemas/SurveyedNode"}}
    SurveyedNode:
      type: object
      additionalProperties: false
      required: [id, self, membership, api_address, api_url, peer_address, release, state, unknown_reason, role, age_ms, lag_entries,
        can_stop, runs, report]
      properties:
        id: {type: integer, format: int64}
        self: {type: boolean, description: Whether this node responded to the request.}
        membership: {enum: [voter, learner, none]}
        api_address: {type: string}
        api_url: {type: [string, "null"]}
        peer_address: {type: string}
        release: {type: [string, "null"]}
        zone: {type: [string, "null"], description: "The node's `node.zone`, or null if it has none or it is unknown."}
        priority: {type: [integer, "null"], format: int64, description: "The node's `node.priority`, or null if it is unknown."}
        state: {enum: [ready, not_ready, draining, quarantined, lost_writes, unknown]}
        unknown_reason: {enum: [no_link, silent, null], description: "A node is `silent` after three seconds without a report."}
        role: {type: [string, "null"], description: "The Raft role, or null if the state is unknown."}
        age_ms: {type: [integer, "null"], format: int64, description: "The age of `report`."}
        lag_entries: {type: [integer, "null"], format: int64,
            description: "The committed log entries that the node has not applied, or null if that is not
            known."}
        can_stop:
          type: object
          additionalProperties: false
          required: [ok, reason, detail]
          properties:
            ok: {type: boolean}
            reason: {type: string, description: "As in `/sparez`."}
            detail: {type: string}
        runs:
          type: object
          description: What is assigned to the node and not paused. A list is null if it cannot be read or your token may not read it.
          additionalProperties: false
          required: [adapters, services]
          properties:
            adapters: {type: [array, "null"], items: {type: string}}
            services: {type: [array, "null"], items: {type: string}}
        report: {$ref: "#/components/schemas/StatusReport"}
    StatusReport:
      type: [object, "null"]
      description: The node's last report, which is out of date if the node's state is `unknown`.
      additionalProperties: false
      required: [uptime_seconds, term, commit, applied, revision, cluster_version, checks, disk, flush_ms, queue_depth, certificates,
        links, actors]
      properties:
        uptime_seconds: {type: [integer, "null"], format: int64}
        term: {type: integer, format: int64}
        commit: {type: integer, format: int64}
        applied: {type: integer, format: int64}
        revision: {type: integer, format: int64}
        cluster_version: {type: integer, format: int64}
        checks:
          type: array
          description: The checks of `/readyz`.
          items:
            type: object
            additionalProperties: false
            required: [name, ok, detail]
            properties:
              name: {type: string}
              ok: {type: boolean}
              detail: {type: string}
        disk:
          type: object
          additionalProperties: false
          required: [free_bytes, total_bytes, low, log_bytes, record_bytes]
          properties:
            free_bytes: {type: integer, format: int64}
            total_bytes: {type: integer, format: int64}
            low: {type: boolean}
            log_bytes: {type: integer, format: int64}
            record_bytes: {type: integer, format: int64}
        flush_ms: {type: number, description: The slowest durable write in the last second.}
        queue_depth: {type: integer, format: int64, description: The requests that wait in the node.}
        certificates:
          type: object
          description: When each certificate expires.
          additionalProperties: false
          required: [peer, ca, api]
          properties:
            peer: {type: [string, "null"]}
            ca: {type: [string, "null"]}
            api: {type: [string, "null"]}
        links:
          type: array
          description: The connections to the other members.
          items:
            type: object
            additionalProperties: false
            required: [node, connected, clock_offset_ms]
            properties:
              node: {type: integer, format: int64}
              connected: {type: boolean}
              clock_offset_ms: {type: [integer, "null"], format: int64, description: The other node's clock minus this node's clock.}
              rtt_ms: {type: [number, "null"], description: The round-trip time to the other node.}
        actors:
          type: array
          description: The supervision tree.
          items:
            type: object
            additionalProperties: false
            required: [name, supervisor, state, healthy, restarts, last_end]
            properties:
              name: {type: string}
              supervisor: {type: string, description: "`node`, `replication`, or the name of another entry."}
              pid: {type: integer, format: int64, description: The process ID of a running worker process.}
              state: {type: string}
              healthy: {type: boolean}
              restarts: {type: integer, format: int64}
              last_end: {type: string, description: Why the actor last ended.}
    NodeActionPlan:
      type: object
      additionalProperties: false
      required: [action, node, plan, command, allowed, refusal, leader, voters_before, voters_after, effects]
      properties: &NodeActionPlan
        action: {enum: [drain, end_drain, transfer, add_member, promote_member, remove_member]}
        node: {type: [integer, "null"], format: int64}
        plan: {type: string, description: What the action does.}
        command: {type: string, description: "The equivalent `mainstay` command."}
        allowed: {type: boolean}
        refusal:
          type: [object, "null"]
          description: The error with which the action would fail.
          additionalProperties: false
          required: [code, detail]
          properties:
            code: {type: string, description: The name of the error.}
            detail: {type: string}
        leader: {type: [integer, "null"], format: int64}
        voters_before: {type: integer, format: int64}
        voters_after: {type: integer, format: int64, description: A new member counts as the voter that it will become.}
        effects:
          type: array
          description: The consequences of the action.
          items:
            type: object
            additionalProperties: false
            required: [code, warning, params, text]
            properties:
              code: {enum: [no-change, leadership-moves, work-moves, joins-as-learner, no-other-ready-node, unsafe-to-stop, state-unknown,
                  target-not-ready, even-voters, no-fault-tolerance, replaces-member, leadership-returns, zone-holds-majority, zone-unknown]}
              warning: {type: boolean}
              params: {type: object}
              text: {type: string}
    Member:
      type: object
      required: [id, incarnation, role, peer_address, api_address, connected, match, applied, release, protocol, clock_offset_ms, cluster_version_max]
      additionalProperties: false
      properties:
        id: {type: integer, format: int64}
        incarnation: {type: string, description: "The ID of the member's data directory, as a 64-bit decimal number."}
        role: {type: string, enum: [voter, learner]}
        peer_address: {type: string}
        api_address: {type: string}
        connected: {type: boolean}
        match: {type: integer, format: int64,
            description: "The highest log index that the member is known to have. Only the leader reports it, and other
            nodes report 0."}
        applied: {type: integer, format: int64}
        release: {type: string, description: The member's release. It is empty until this node has connected to the member.}
        protocol: {type: integer, format: int64,
            description: "The protocol version of the connection to the member, or 0 if there is no connection."}
        clock_offset_ms: {type: integer, format: int64, description: "The member's clock minus this node's clock, in milliseconds."}
        cluster_version_max: {type: integer, format: int64, description: The newest cluster version that the member's release supports.}
        takes_part: {type: boolean, description: "Whether the member is a voter that responds, has caught up and is not draining. Only the
            leader reports it, and other nodes report false."}
        space_needed: {type: boolean, description: "Whether too few voters would have free disk space to accept writes without this member.
            Only the leader reports it, and other nodes report false."}
        labels_known: {type: boolean, description: Whether a running node has learned the member's `zone` and `priority`.}
        zone: {type: string, description: The member's `node.zone`. It is empty if the member has none.}
        priority: {type: integer, format: int64, description: The member's `node.priority`.}
        rtt_us: {type: integer, format: int64, description: "The round-trip time to the member in microseconds, or 0 if it is unknown."}
    Sparing:
      type: object
      required: [ok, reason, detail, node, voters, voters_taking_part]
      additionalProperties: false
      properties:
        ok: {type: boolean}
        reason: {type: string, enum: [quorum_remains, not_a_voter, quorum_at_risk, too_few_voters, no_leader]}
        detail: {type: string}
        node: {type: integer, format: int64}
        voters: {type: integer, format: int64, description: "The number of voters, or 0 if the leader has not reported it."}
        voters_taking_part: {type: integer, format: int64,
            description: "The voters that respond to the leader, have caught up and are not draining."}
        certificate_unusable: {type: boolean, description: "Present if the node's certificate files are the only obstacle."}
    Cluster:
      type: object
      required: [cluster, formed, node, incarnation, role, leader, term, commit, applied, revision, cluster_version, cluster_version_stored, checked_index, hashes_agree, quarantined, draining, release, disk_free_bytes, disk_total_bytes, disk_low, fsync_ms, log_bytes, record_bytes, apply_lag, queue_depth, peer_certificate_expires, api_certificate_expires, members, actors, log_holds]
      additionalProperties: false
      properties:
        cluster: {type: string}
        formed: {type: boolean}
        node: {type: integer, format: int64}
        incarnation: {type: string}
        role: {type: string}
        leader: {type: [integer, "null"], format: int64}
        term: {type: integer, format: int64}
        commit: {type: integer, format: int64}
        applied: {type: integer, format: int64}
        revision: {type: integer, format: int64}
        cluster_version: {type: integer, format: int64,
            description: "The cluster version, which determines the data formats that nodes write."}
        cluster_version_stored: {type: integer, format: int64,
            description: "The newest cluster version that this node's records or log may use. A release
            must support this version to start on the node."}
        checked_index: {type: integer, format: int64,
            description: The latest log index at which the state hashes of a majority were compared.}
        hashes_agree: {type: boolean}
        quarantined: {type: boolean}
        lost_writes: {type: string, description: "Normally empty. If this node has stopped serving because it holds acknowledged writes that
            the rest of the cluster has lost, this text explains what happened."}
        log_conflict: {type: boolean, description: "True while this node's log contradicts a leader's log, and no quorum has settled the conflict."}
        draining: {type: boolean}
        release: {type: string, description: The release of this node.}
        disk_free_bytes: {type: integer, format: int64}
        disk_total_bytes: {type: integer, format: int64, description: The size of the file system that contains the data directory.}
        disk_low: {type: boolean}
        fsync_ms: {type: number, description: The duration of the slowest durable log write in the last second.}
        log_bytes: {type: integer, format: int64}
        record_bytes: {type: integer, format: int64}
        apply_lag: {type: integer, format: int64, description: The number of committed entries that this node has not applied yet.}
        behind_leader: {type: integer, format: int64,
            description: The number of entries that the leader has committed and this node has not applied yet.}
        boot: {type: string, description: An ID that changes each time the node starts.}
        voters: {type: integer, format: int64,
            description: "The number of voters, or 0 if there is no leader."}
        voters_taking_part: {type: integer, format: int64,
            description: "The voters that respond to the leader, have caught up and are not draining."}
        takes_part: {type: boolean, description: Whether this node is one of the voters that take part.}
        space_needed: {type: boolean, description: Whether too few voters would have free disk space to accept writes without this node.}
        zone: {type: string, description: This node's `node.zone`. It is empty if the node has none.}
        priority: {type: integer, format: int64, description: This node's `node.priority`.}
        election_min_ms: {type: integer, format: int64, description: This node's `raft.election_min`.}
        isolated_ms: {type: integer, format: int64, description: "The remaining time for which a zone drill isolates this node, or 0."}
        queue_depth: {type: integer, format: int64, description: The number of requests that are waiting on this node.}
        peer_certificate_expires: {type: [string, "null"]}
        api_certificate_expires: {type: [string, "null"]}
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
        actors:
          type: array
          description: The actors of this node in start order, followed by its services.
          items:
            type: object
            required: [name, state, restarts, last_end]
            additionalProperties: false
            properties:
              name: {type: string}
              state: {type: string, description: "One of running, stopped, stopping or ended. A service can also be starting, failed, not
                  started, not answering or quarantined."}
              restarts: {type: integer, format: int64, description: The number of restarts since the node started.}
              last_end: {type: string, description: The reason why the actor last stopped. It is empty if the actor has never stopped.}
        log_holds:
          type: array
          description: The components that prevent this node from discarding log entries, with the first entry that each one needs.
          items:
            type: object
            required: [name, from]
            additionalProperties: false
            properties:
              name: {type: string}
              from: {type: integer, format: int64}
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

    Role: {type: string, enum: [reader, writer, operator, admin, region]}
    NewToken:
      type: object
      required: [name]
      description: The role is required unless `calls` is given. Its default is then `reader`.
      additionalProperties: false
      properties:
        name: {type: string, minLength: 1, maxLength: 64, description: "The name of the token's owner, which appears in the audit trail."}
        role: {oneOf: [{$ref: "#/components/schemas/Role"}, {type: "null"}], not: {type: "null"}}
        collections: {type: array, minItems: 1, maxItems: 64, items: {type: string, pattern: "^[a-z0-9_-]*\\*?$"}, description: "Limit the
            token to these collections or name prefixes, such as wms-*. The default is all collections, or none with `read` or `calls`."}
        read: {type: array, minItems: 1, maxItems: 64, items: {type: string, pattern: "^[a-z0-9_-]*\\*?$"}, description: "Further
            collections or name prefixes that the token may only read."}
        calls: {type: array, maxItems: 64, items: {type: string}, description: "Methods that the token may call, as KIND/METHOD or KIND/*."}
        audit: {type: [boolean, "null"], not: {type: "null"}, description: Let the token read the audit log without the operator role.}
        expires: {oneOf: [{type: string, format: date-time}, {type: "null"}], description: "The expiry time with any UTC offset, such as
            2036-01-01T00:00:00Z. If it is null or absent, the token never expires."}
    Token:
      type: object
      required: [id, name, role, created, expires]
      additionalProperties: false
      properties:
        id: {type: string}
        name: {type: string}
        role: {$ref: "#/components/schemas/Role"}
        collections: {type: array, items: {type: string}}
        read: {type: array, items: {type: string}}
        calls: {type: array, items: {type: string}}
        created_by: {type: string, description: "The name of the token that created this one, or the subject of the person."}
        creator_subject: {type: string, description: "The subject of the person who created the token, directly or through other tokens."}
        audit: {type: boolean}
        subject: {type: string, description: "After single sign-on, the person's ID at the identity provider."}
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
        token: {type: string, pattern: "^mst_[a-z0-9]{8}_[A-Za-z0-9_-]{43}$", description: "The secret token. Store it now, because it
            cannot be shown again."}
        name: {type: string}
        role: {$ref: "#/components/schemas/Role"}
        collections: {type: array, items: {type: string}}
        read: {type: array, items: {type: string}}
        calls: {type: array, items: {type: string}}
        created_by: {type: string, description: "The name of the token that created this one, or the subject of the person."}
        creator_subject: {type: string, description: "The subject of the person who created the token, directly or through other tokens."}
        audit: {type: boolean}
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
        status: {type: integer, format: int64}
        exit_code: {type: integer, format: int64, description: The exit code of the `mainstay` command for this error.}
        retry_soon: {type: boolean}

    # Each of these objects has one of two forms. Generators see the fields of both, and validators check the exact form.
    Condition:
      type: object
      description: A condition on a record or on a balance.
      additionalProperties: false
      properties: {<<: [*RecordCondition, *BalanceCondition]}
      if: {required: [ledger]}
      then: {$ref: "#/components/schemas/BalanceCondition"}
      else: {$ref: "#/components/schemas/RecordCondition"}
    ListedRecord:
      type: object
      description: A record, or with `deleted=true` a deletion.
      required: [key, version, revision]
      additionalProperties: false
      properties: {<<: [*Record, *Deletion]}
      if: {required: [deleted]}
      then: {$ref: "#/components/schemas/Deletion"}
      else: {$ref: "#/components/schemas/Record"}
    WrittenOrPlan:
      type: object
      description: The result, or with `dry_run` the plan.
      additionalProperties: false
      properties: {<<: [*Written, *PlannedChange]}
      if: {required: [plan]}
      then: {$ref: "#/components/schemas/PlannedChange"}
      else: {$ref: "#/components/schemas/Written"}
    AskedCommandOrPlan:
      type: object
      description: The result, or with `dry_run` the plan.
      required: [command]
      additionalProperties: false
      properties: {<<: [*AskedCommand, *PlannedChange]}
      if: {required: [plan]}
      then: {$ref: "#/components/schemas/PlannedChange"}
      else: {$ref: "#/components/schemas/AskedCommand"}
    LetterGroupResult:
      type: object
      description: The result, or with `dry_run` the plan.
      additionalProperties: false
      properties: {<<: [*LetterGroupProgress, *PlannedChange]}
      if: {required: [plan]}
      then: {$ref: "#/components/schemas/PlannedChange"}
      else: {$ref: "#/components/schemas/LetterGroupProgress"}
    RegionResultOrPlan:
      type: object
      description: The result, or with `dry_run` the plan.
      required: [effects]
      additionalProperties: false
      properties: {<<: [*RegionResult, *RegionPlan]}
      if: {required: [plan]}
      then: {$ref: "#/components/schemas/RegionPlan"}
      else: {$ref: "#/components/schemas/RegionResult"}
    AdminResultOrPlan:
      type: object
      description: The result, or with `dry_run` the plan.
      additionalProperties: false
      properties: {<<: [*AdminResult, *NodeActionPlan]}
      if: {required: [plan]}
      then: {$ref: "#/components/schemas/NodeActionPlan"}
      else: {$ref: "#/components/schemas/AdminResult"}
