// Turns the readings of one machine into the totals of its runs. A run is a period with one order. This file does no I/O.
const { randomUUID } = require("crypto");

// After a longer time without a reading, the machine may have done things that the gateway did not see.
const GAP_MS = 2000;

// Compares each counter with its previous value. The machine cannot have made more than `most` pieces since then.
function stepsOf(counters, values, most) {
  return Object.entries(counters).map(([name, { value: signed, range }]) => {
    const value = signed < 0 && range ? signed + range : signed;
    const before = values[name] ?? value;
    const overflows = value + range - before <= Math.min(most, range / 16);
    return { name, range, value, before, pieces: value - before + (overflows ? range : 0) };
  });
}

// Zeros that were taken for a reset were none if the good count is back sooner than the machine could have made it.
function previousValues({ values = {}, cleared }, counters, most) {
  if (!cleared || cleared.good <= most) return values;
  const [{ pieces }] = stepsOf({ good: counters.good }, cleared, 0);
  if (pieces < 0 || pieces > most) return values;
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, value || cleared[name]]));
}

// Changes the steps of cleared counters so that they count from 0. A fall to 0 or at a change of order is always a reset.
function applyResets(steps, good, { isNewOrder, isAfterGap, sawZeros, fallsAreResets }) {
  const isCleared = (step) => step.pieces < 0 && (fallsAreResets || isNewOrder || step.value === 0);
  const falls = good.value < good.before;
  const isReset = sawZeros ? falls || isNewOrder : isCleared(good) || (falls && isNewOrder && good.value === 0);
  for (const step of steps) {
    // While the gateway is not counting, a small scrap count can be cleared and reach its old value again.
    const followsGood = isReset && (step.value < step.before || isAfterGap || sawZeros);
    if (followsGood || isCleared(step)) step.pieces = step.value;
  }
}

function runFor(state, order) {
  let run = state.runs.at(-1);
  if (!run || (run.order && run.order !== order)) {
    run = { id: randomUUID(), version: 0, good: 0, scrap: 0, uncertain: false };
    state.runs.push(run);
  }
  run.order = order; // Pieces that were made without an order go to the next one.
  return run;
}

function book(run, steps, isUncertain, now) {
  isUncertain ||= steps.some(({ name, pieces }) => run[name] + pieces < 0);
  for (const { name, pieces } of steps) run[name] = Math.max(0, run[name] + pieces);
  Object.assign(run, { version: run.version + 1, time: new Date(now).toISOString(), uncertain: run.uncertain || isUncertain });
}

// Adds a reading to `state`, which begins as {runs: []}. Returns whether the state must be saved.
exports.count = function (state, { order, counters }, now, { pieces_per_second_max: piecesPerSecondMax, falls }) {
  const { time = now, sawZeros = false } = state;
  const previous = state.runs.at(-1);
  const isNewOrder = previous?.order !== order;
  const isAfterGap = Math.abs(now - time) > GAP_MS;
  const most = Math.ceil((piecesPerSecondMax * (Math.abs(now - time) + GAP_MS)) / 1000);
  const values = previousValues(state, counters, most);
  const steps = stepsOf(counters, values, most);
  const good = steps.find((step) => step.name === "good");

  // A PLC that starts can show zeros until it has loaded its counters. Only the next value tells that from a reset.
  const mayReturn = isAfterGap ? good.before > 0 : good.pieces < -1 && previous.good > 0;
  state.sawZeros = mayReturn && steps.every((step) => step.value === 0) && !(order && isNewOrder);
  if (!state.sawZeros || !isAfterGap) state.time = now;
  if (state.sawZeros) return !sawZeros;

  const hasMoved = steps.some((step) => step.value !== step.before);
  if (good.value !== 0) delete state.cleared;
  else if (good.pieces < 0) state.cleared = values;
  const mustSave = sawZeros || values !== state.values;
  state.values = Object.fromEntries(steps.map((step) => [step.name, step.value]));
  const hasReturned = sawZeros && good.value >= good.before && (!isNewOrder || (isAfterGap && !hasMoved));
  // The zeros may have been a reset if the machine could have made the whole count since then.
  const mayBeRemade = good.value <= most && (!isAfterGap || good.pieces > 0);
  const isDoubtfulReturn = hasReturned && (mayBeRemade || steps.some((step) => step.pieces < 0));
  if (!isNewOrder && !hasMoved && !isDoubtfulReturn) return mustSave;
  if (!hasReturned) applyResets(steps, good, { isNewOrder, isAfterGap, sawZeros, fallsAreResets: falls === "reset" });
  const isUncertain =
    isDoubtfulReturn ||
    steps.some((step) => step.pieces > most || (isAfterGap && hasMoved && (step.value < step.before || most >= step.range)));

  // A single piece that appears together with a new order has ended the old one. More pieces could belong to either.
  const endsOrder = isNewOrder && Boolean(previous?.order) && hasMoved;
  const risen = sawZeros || !good.before ? 0 : good.value - good.before;
  const isShared = endsOrder && (isAfterGap || risen > 1);
  const isLastPiece = endsOrder && !isShared && risen === 1;
  if (isShared || isLastPiece) book(previous, isLastPiece ? steps : [], isShared, now);
  book(runFor(state, order), isLastPiece ? [] : steps, isUncertain || isShared, now);
  return true;
};
