-- The ERP writes an order and its lines in one transaction, and sets 同步标志 to 0 whenever it changes them.
-- Mainstay sets it to 1, or to 2 with the reason in 错误信息.
set names utf8mb4;
create table 销售订单 (
  订单号 varchar(20) primary key, 客户编码 varchar(20) not null, 状态 varchar(8) not null,
  同步标志 tinyint not null default 0, 错误信息 varchar(500), index (同步标志));
create table 销售订单明细 (
  订单号 varchar(20), 行号 int, 物料编码 varchar(20) not null, 数量 decimal(18,4) not null, 单位 varchar(8) not null,
  已发数量 decimal(18,4) not null default 0, primary key (订单号, 行号));

-- The ERP books these rows, and then sets 同步标志 to 1.
create table 发货回传 (
  id serial, 发货单号 varchar(20) not null, 发货时间 datetime not null, 订单号 varchar(20) not null, 订单行号 int not null,
  物料编码 varchar(20) not null, 批号 varchar(20), 数量 decimal(18,4) not null, 单位 varchar(8) not null,
  同步标志 tinyint not null default 0);

-- Mainstay records each write here, so that it never repeats one.
create table mainstay_operations (operation_id char(32) primary key, operation_key varchar(400) not null, content_hash char(32) not null);
