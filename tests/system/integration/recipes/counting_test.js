// The counting rules of the OPC UA gateway, for 16-bit counters and at most 100 pieces per second.
// A reading or a run is "ORDER GOOD SCRAP". The order "-" is empty, "gap" is a minute without readings, and "?" marks an uncertain run.
// The fourth column is the setting `falls`.
const assert = require("assert");
const test = require("node:test");
const { count } = require("../../../../config/examples/opcua/counting");

const CASES = [
  ["the first reading is the baseline", "A 500 7, A 510 8", "A 10 1"],
  ["counters continue across orders", "A 0 0, A 50 1, B 50 1, B 70 1", "A 50 1, B 20 0"],
  ["the order changes before the reset", "A 0 0, A 50 1, B 50 1, B 0 0, B 60 1", "A 50 1, B 60 1"],
  ["the order changes after the reset", "A 0 0, A 50 1, A 0 0, B 0 0, B 60 1", "A 50 1, B 60 1"],
  ["counters are cleared one by one", "A 0 0, A 50 4, B 0 4, B 0 0, B 5 1", "A 50 4, B 5 1"],
  ["the last piece ends the order", "A 0 0, A 49 0, - 50 0, B 0 0, B 5 0", "A 50 0, B 5 0"],
  ["pieces without an order wait", "- 0 0, - 5 0, A 7 0", "A 7 0"],
  ["overflow", "A 65500 0, A 0 0, A 4 0", "A 40 0"],
  ["signed overflow", "A 32760 0, A -32766 0", "A 10 0"],
  ["a reset from a high value is no overflow", "A 65000 0, A 0 0, A 4 0", "A 4 0"],
  ["a new order near the end of the range", "A 65530 0, B 0 0", "A 0 0, B 0 0"],
  ["a correction", "A 0 0, A 50 0, A 49 1", "A 49 1"],
  ["a correction of a small count", "A 0 0, A 50 2, A 51 1", "A 51 1"],
  ["a large correction", "A 0 0, A 50 0, A 10 0", "A 10 0"],
  ["a small fall that is declared a reset", "A 0 0, A 40 2, A 25 1, A 60 1", "A 100 3", "reset"],
  ["a gap", "A 0 0, A 50 0, gap, A 900 3", "A 900 3"],
  ["zeros while the PLC starts", "A 0 0, A 50 1, gap, - 0 0, A 0 0, A 50 1, A 52 1", "A 52 1"],
  ["a slightly higher count after zeros may be new", "A 0 0, A 50 1, gap, - 0 0, A 0 0, A 52 1", "A 52 1?"],
  ["zeros that may have been a reset", "A 0 0, A 80 1, gap, - 0 0, A 90 2", "A 90 2?"],
  ["a return that may be a new batch", "A 0 0, A 70 1, A 0 0, A 70 1", "A 70 1?"],
  ["zeros without a gap", "A 0 0, A 150 1, A 300 1, A 0 0, A 301 1", "A 301 1"],
  ["zeros between two orders", "A 9000 70, A 9050 71, - 9050 71, - 0 0, - 0 0, - 9050 71, B 9052 71", "A 50 1, B 2 0"],
  ["zeros before the first piece", "A 9000 70, A 0 0, A 9001 70", "A 1 0"],
  ["only the good count shows zero", "A 9000 70, A 9050 71, A 0 71, A 0 72, A 9051 72", "A 51 2"],
  ["a cleared counter reaches its old value", "A 300 0, B 300 0, B 0 0, gap, B 305 0", "A 0 0, B 305 0"],
  ["the scrap count returns later", "A 9000 70, A 9050 71, A 0 0, A 9050 0, A 9050 71", "A 50 71?"],
  ["the scrap count does not return", "A 9000 0, A 9050 4, A 0 0, A 9050 0", "A 50 0?"],
  ["a correction of the previous order", "A 0 0, A 50 0, B 50 0, B 45 0, B 55 0", "A 50 0, B 10 0?"],
  ["the PLC loses its counters", "A 0 0, A 50 1, gap, A 0 0, A 40 1", "A 90 2?"],
  ["an unseen overflow", "A 65000 0, gap, A 464 0", "A 1000 0?"],
  ["an unseen change of order", "A 0 0, A 50 0, gap, B 80 0", "A 50 0?, B 30 0?"],
  ["a new order after a pause", "A 0 0, A 50 0, gap, - 0 0, B 50 0, B 51 0", "A 50 0, B 1 0"],
  ["pieces during a change of order", "A 0 0, A 50 0, B 60 0", "A 50 0?, B 10 0?"],
  ["a reset within an order", "A 0 0, A 150 1, A 300 1, A 0 0, A 2 1", "A 302 2"],
  ["an impossible jump", "A 0 0, A 5000 0", "A 5000 0?"],
];

for (const [name, readings, expected, falls = "correction"] of CASES) {
  test(name, () => {
    const state = { runs: [] };
    let now = 0;
    for (const reading of readings.split(", ")) {
      now += reading === "gap" ? 60_000 : 250;
      if (reading === "gap") continue;
      const [order, ...values] = reading.split(" ");
      const [good, scrap] = values.map((text) => ({ value: Number(text), range: 2 ** 16 }));
      count(state, { order: order === "-" ? "" : order, counters: { good, scrap } }, now, { pieces_per_second_max: 100, falls });
    }
    assert.equal(state.runs.map((run) => `${run.order} ${run.good} ${run.scrap}${run.uncertain ? "?" : ""}`).join(", "), expected);
  });
}
