-- The warehouse changes the status of an order when it starts picking. It adds a pick when the goods have left.
create table orders (
  order_no varchar(20) primary key, customer varchar(20), action varchar(8) not null, status varchar(8) not null default 'new');
create table order_lines (
  order_no varchar(20), line varchar(6), sku varchar(20) not null, qty decimal(12,3) not null, unit varchar(3) not null,
  primary key (order_no, line), foreign key (order_no) references orders (order_no));
create table picks (
  id serial, order_no varchar(20) not null, line varchar(6) not null, sku varchar(20) not null, qty decimal(12,3) not null,
  unit varchar(3) not null, status varchar(8) not null default 'new', index (status, id));

-- Mainstay records each write here, so that it never repeats one.
create table mainstay_operations (operation_id char(32) primary key, operation_key varchar(400) not null, content_hash char(32) not null);
