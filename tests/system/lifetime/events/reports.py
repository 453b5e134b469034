"""A planner imports a stock report as the plant prints it."""
from ..properties import TRUE
from ..sequence import event


@event(weight=0.3)
def import_report(world, dice):
    collection, first, second = f"report-{next(world.numbers)}", dice.randint(1, 99), dice.randint(1, 99)
    path, file = f"/v1/collections/{collection}", world.directory / f"{collection}.csv"
    file.write_text(f"sku,期初,,期末,\n,数量,金额,数量,金额\nA-1,1,1,{first},1\nA-2\u3000,1,1,{second},1\n"
                    f"A 汇总,2,2,{first + second},2\n制表人：仓库,,,,\n", encoding="utf-8")
    world.request("PUT", path, {})
    as_number = ["--as-json", "期末 数量"]
    for more in ([], [*as_number, "--restart"], as_number):  # The planner adds a forgotten option, and repeats the command.
        world.command("import", collection, file, "--key", "sku", "--columns", "期末 数量", *more)
    stored = {one["key"]: one["value"] for one in world.read(f"{path}/records")["records"]}
    if stored != {"A-1": {"期末 数量": first}, "A-2\u3000": {"期末 数量": second}}:
        world.violation(TRUE, collection, f"the report was imported as {stored}")
    world.wait_replicated()
    return collection
