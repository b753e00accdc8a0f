// The page's data, and the state of the view.

const data = JSON.parse(byId("data").textContent);
const laneLabels = new Map(data.lanes.map(lane => [lane.name, lane.label]));
const messages = new Map();
const calls = new Map();

/** The panels around the lanes. Each has `move`, which follows the cursor, and may have `render`, after a filter. */
const panels = [];

for (const moment of data.moments) {
  if (moment.message >= 0) {
    const message = messages.get(moment.message) ?? {};
    message[moment.kind === "send" ? "sent" : "ended"] = moment;
    messages.set(moment.message, message);
  }

  if (moment.kind === "call" || moment.kind === "answer") {
    const call = calls.get(moment.operation) ?? {};
    call[moment.kind] = moment;
    calls.set(moment.operation, call);
  }
}

/** The index in the trace of the step that each moment begins. */
const stepsByMoment = new Map(data.story.map((line, index) => [line.moment, index]));
const hasTime = data.moments.some(moment => moment.ms > 0);

/** The index in the trace of the last step that begins at or before a moment; −1 for none. */
function lastStepAt(id) {
  return stepsByMoment.get(id) ?? data.story.findLastIndex(line => line.moment <= id);
}

/** Names a moment by the trace's numbers. A moment that the trace omits, such as a message, has no number. */
function placeOf(id) {
  const before = data.story[lastStepAt(id)];
  return data.moments[id].step > 0 ? `step ${data.moments[id].step}`
    : before ? `after step ${before.number}` : "before the first step";
}

/** The moment whose state the panels show. For a step, it is the end of the step, such as the response to a call. */
function stateMoment() {
  return data.story[stepsByMoment.get(view.cursor)]?.end ?? view.cursor;
}

/** The moment with which a panel compares that state: the end of the step before it; −1 for none. */
function previousMoment() {
  return data.story.findLast(line => line.end < view.cursor)?.end ?? -1;
}

const view = {
  lanes: new Set(data.lanes.map(lane => lane.name)),
  keys: new Set(data.keys),
  causalOnly: false,
  messages: true,
  // The page of a test opens at the first step that decides.
  cursor: (data.test ? data.moments.find(moment => moment.kind === "fault")?.id : undefined)
    ?? Math.max(0, data.target >= 0 ? data.target : data.moments.length - 1),
};

function isLaneShown(name) {
  return view.lanes.has(name) || !laneLabels.has(name);
}

/** Whether a moment is visible: a message needs both of its lanes, a fault at least one. */
function isAtShownLane(moment) {
  if (moment.fault >= 0) {
    return data.faults.every(fault => fault.from !== moment.id || fault.lanes.some(lane => view.lanes.has(lane)))
      && view.lanes.has(moment.lane);
  }

  const message = messages.get(moment.message);
  return view.lanes.has(moment.lane)
    && (!message?.sent || view.lanes.has(message.sent.lane))
    && (!message?.ended || view.lanes.has(message.ended.lane));
}

function isKeyShown(keys) {
  return keys.length === 0 || view.keys.size === data.keys.length || keys.some(key => view.keys.has(key));
}

/** Filters never hide the moment at the cursor, so every step can be reached. */
function isShown(moment) {
  return moment.id === view.cursor || passesFilters(moment);
}

function passesFilters(moment) {
  return isAtShownLane(moment)
    && isKeyShown(moment.keys)
    && (!view.causalOnly || moment.isCausal)
    && (view.messages || moment.message < 0);
}
