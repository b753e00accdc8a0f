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

const view = {
  lanes: new Set(data.lanes.map(lane => lane.name)),
  keys: new Set(data.keys),
  causalOnly: false,
  messages: true,
  // The page of a test opens at the first step that decides.
  cursor: (data.test ? data.moments.find(moment => moment.kind === "fault")?.id : undefined)
    ?? Math.max(0, data.target >= 0 ? data.target : data.moments.length - 1),
};

/** Whether a moment is visible: a message needs both of its lanes, a fault at least one. */
function isAtShownLane(moment) {
  if (moment.fault >= 0) {
    return data.faults.every(fault => fault.from !== moment.id || fault.lanes.some(lane => view.lanes.has(lane)))
      && (view.lanes.has(moment.lane) || view.lanes.has("server"));
  }

  const message = messages.get(moment.message);
  return view.lanes.has(moment.lane)
    && (!message?.sent || view.lanes.has(message.sent.lane))
    && (!message?.ended || view.lanes.has(message.ended.lane));
}

function isKeyShown(keys) {
  return keys.length === 0 || view.keys.size === data.keys.length || keys.some(key => view.keys.has(key));
}

function isShown(moment) {
  return isAtShownLane(moment)
    && isKeyShown(moment.keys)
    && (!view.causalOnly || moment.isCausal)
    && (view.messages || moment.message < 0);
}
