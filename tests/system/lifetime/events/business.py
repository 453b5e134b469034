"""What customers and the plant's staff do."""
from ..clock import DAY
from ..model import Order
from ..sequence import event


def some_order(dice):
    return Order("confirmed", tuple(dice.randint(1, 999) for _ in range(dice.randint(1, 3))))


def revise(world, dice, statuses, change):
    """Lets the shop change an order that certainly has one of the statuses."""
    number = world.pick_order(dice, lambda record: all(order and order.status in statuses
                                                       for order in (record.value, *record.tolerated, *record.at_risk)))
    return world.send_order(number, change(world.model.orders[number].value)) if number else place_order(world, dice)


@event()
def place_order(world, dice):
    return world.send_order(world.new_order_number(), some_order(dice))


@event()
def change_order(world, dice):
    return revise(world, dice, ["confirmed"], lambda _: some_order(dice))


@event()
def cancel_line(world, dice):
    return revise(world, dice, ["confirmed"], lambda order: order._replace(quantities=(*order.quantities[:-1], 0)))


@event()
def cancel_order(world, dice):
    return revise(world, dice, ["confirmed", "draft"], lambda order: order._replace(status="cancelled"))


@event()
def block_order(world, dice):
    return revise(world, dice, ["confirmed"], lambda order: order._replace(status="draft"))


@event()
def reopen_order(world, dice):
    """Releases a blocked order, or reopens a cancelled one."""
    return revise(world, dice, ["draft", "cancelled"], lambda order: order._replace(status="confirmed"))


def send_bad_file(world, dice, prefix, spoil, age=0):
    number, name = world.new_order_number(), f"{prefix}-upload{next(world.numbers)}.json"
    world.model.orders[number].disputed = True
    world.model.bad_files[number] = name
    world.shop.deliver(name, spoil(world.shop.text(number, 0, some_order(dice), remark="Handle with care. " * 400)), age)
    return f"{number} in {name}"


@event(sets="needs-repair", weight=0.5)
def send_wrong_unit(world, dice):
    return send_bad_file(world, dice, "order", lambda text: text.replace('"pcs"', '"dozen"'))


@event(sets="needs-repair", weight=0.5)
def send_truncated_file(world, dice):
    return send_bad_file(world, dice, "order", lambda text: text[:-10] + "\n")


@event(sets="needs-repair", weight=0.5)
def send_misnamed_file(world, dice):
    return send_bad_file(world, dice, "Orders", lambda text: text, age=DAY)


@event()
def sell(world, dice):
    """The sample plant changes and cancels some of these orders, produces for them, holds lots and ships in part, during later events."""
    with world.plant.lock:
        world.plant.options.orders += dice.randint(1, 3)


@event()
def buy(world, _):
    with world.plant.lock:
        world.plant.options.purchases += 1


@event()
def count_stock(world, _):
    with world.plant.lock, world.plant.store.transaction():
        world.plant.wms.count()
