"""A supplier receives purchase orders by EDI. It has control numbers from the plant's previous system, and deletes what it has fetched."""
import collections

from .. import definitions
from ..properties import AGREE, check, is_reported
from ..sequence import event
from ..site import letter_path, record_path
from .application import daily
from .operator import part_of_repair

FIRST_CONTROL = 40


class Supplier:
    def __init__(self, directory):
        self.directory = directory
        self.interchanges = {(control, f"FORMER-{control}") for control in range(1, FIRST_CONTROL)}
        for name in ("in", "out"):
            (directory / name).mkdir(parents=True)

    def collect(self):
        for path in self.directory.glob("out/*.edi"):
            text = path.read_text(encoding="ascii")
            self.interchanges.add((int(text.split("*")[13]), text.partition("BEG*")[2].split("*")[2]))
            path.unlink()

    def controls(self, number):
        return sorted(control for control, order in self.interchanges if order == number)


@event("!supplier", sets="supplier", weight=8)
def connect_supplier(world, dice):
    world.supplier = Supplier(world.directory / "supplier")
    world.declare(supplies={})
    world.define(definitions.supplier(world.supplier.directory, FIRST_CONTROL))
    order_supplies(world, dice)


@daily
@event("supplier")
def order_supplies(world, dice):
    number, value = f"SUP-{len(world.model.supplies) + 1}", {"quantity": str(dice.randint(1, 99))}
    world.model.supplies.append(number)
    adapter = world.wait(lambda: world.read("/v1/adapters/supplier"), "the cluster knows the adapter supplier")
    if "doubt" in adapter:  # After a loss, a new order looks like the repetition of a lost one.
        world.model.journal.doubtful.add(number)
    world.perform("supplies", [number], lambda: world.request("PUT", record_path("supplies", number), value))
    return number


@part_of_repair
def ask_the_supplier(world):
    """The operator replays the doubtful orders that the supplier lacks, and ends the verification."""
    def has_all():
        for key, letter in world.site.letters("supplier").items():
            if letter["state"] == "parked" and not world.supplier.controls(letter["subject"]):
                world.site.call("POST", letter_path(key, "replay"))
        return all(map(world.supplier.controls, world.model.supplies)) and not world.site.ask("/v1/adapters/supplier")["out"]["pending"]
    if world.supplier:
        world.wait(has_all, "the supplier has each order")
        world.end_verification("supplier")


@check(AGREE, "supplier")
def the_supplier_has_each_order_once(world):
    for number in world.model.supplies:
        controls = world.supplier.controls(number)
        if not controls and not is_reported(world, number):
            yield number, "the supplier lacks it"
        if len(controls) > 1:
            yield number, f"the supplier has it under the control numbers {controls}"
    for control, times in collections.Counter(control for control, _ in world.supplier.interchanges).items():
        if times > 1:
            yield f"control number {control}", f"the supplier has it for {times} orders"
