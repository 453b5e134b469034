-- The tables that mirror.py fills, and views for reporting tools. See docs/integration/reporting.md.
create schema mainstay;

create table mainstay.records (
  collection text not null,
  key text not null,
  version bigint not null,
  revision bigint not null,
  value jsonb not null,
  altered boolean not null,  -- PostgreSQL cannot store the exact value.
  quantity numeric,          -- Only ledger entries have one.
  primary key (collection, key)
);
create index ledger_entries on mainstay.records (collection) where quantity is not null;

-- The planner would keep samples of values, even after their records are erased.
alter table mainstay.records alter value set statistics 0;

-- This one row commits together with the records, so the two agree after any crash or restore of the database.
create table mainstay.status (
  current_at timestamptz,    -- The mirror has every write from before this time. It is null during a rebuild.
  collections jsonb,         -- The kind of each mirrored collection.
  history text,
  revision bigint
);
insert into mainstay.status default values;

-- Each ledger entry has a negative row for its source and a positive row for its destination.
create view mainstay.postings as
  select collection as ledger, key as entry, (value - '{quantity,from,to,reverses,data}'::text[]) || side as dimensions,
         sign * quantity as quantity, value->'data' as data
  from mainstay.records, lateral (values (value->'from', -1), (value->'to', 1)) sides (side, sign)
  where quantity is not null
  offset 0;  -- Keeps PostgreSQL from applying a report's filter to documents.

create view mainstay.balances as
  select ledger, dimensions, sum(quantity) as quantity from mainstay.postings group by 1, 2 having sum(quantity) <> 0;

create view mainstay.stock as
  select dimensions->>'item' as item, dimensions->>'lot' as lot, dimensions->>'location' as location, dimensions->>'unit' as unit, quantity
  from mainstay.balances where ledger = 'stock_moves';
