// Keeps the totals of one machine on disk, and publishes them and the machine's state until Mainstay acknowledges them.
const fs = require("fs");
const path = require("path");
const mqtt = require("mqtt");
const { count } = require("./counting");

const OFFLINE_MS = 10_000;
const CONFIRM_MS = 60_000;
const KEEP_MS = 7 * 24 * 3600_000;

exports.Machine = class {
  constructor(name, plant, folder, warn) {
    const settings = plant.machines[name];
    const { pieces_per_second_max: speed, tags, falls } = settings;
    if (/[/+#]/.test(name)) throw new Error(`plant.json: the name '${name}' must not contain /, + or #`);
    if (!(plant.report_seconds > 0 && speed > 0 && tags?.good && tags.order))
      throw new Error(`plant.json: ${name} needs report_seconds, pieces_per_second_max, and the tags good and order`);
    if (falls !== "reset" && falls !== "correction")
      throw new Error(`plant.json: say what it means if a counter of ${name} falls. Add "falls": "reset" or "falls": "correction"`);
    Object.assign(this, { name, settings, warn, broker: plant.broker, file: path.join(folder, `${name}.json`), readAt: -Infinity });
    fs.mkdirSync(folder, { recursive: true });
    this.saved = fs.existsSync(this.file) ? JSON.parse(fs.readFileSync(this.file)) : { runs: [], connection: 0 };
    this.acknowledged = new Map(); // It is not saved, so that a restart sends every kept run again.
    this.timer = setInterval(() => this.report(), plant.report_seconds * 1000);
  }

  take(reading) {
    this.readAt = performance.now();
    if (count(this.saved, reading, Date.now(), this.settings)) this.save();
  }

  save() {
    this.isUnsaved = true;
    const isDone = (run) => this.isAcknowledged(run) && Date.now() - Date.parse(run.time) > KEEP_MS;
    while (this.saved.runs.length > 1 && isDone(this.saved.runs[0])) this.acknowledged.delete(this.saved.runs.shift().id);
    fs.writeFileSync(`${this.file}.new`, JSON.stringify(this.saved), { flush: true });
    fs.renameSync(`${this.file}.new`, this.file);
    const folder = fs.openSync(path.dirname(this.file));
    fs.fsyncSync(folder);
    fs.closeSync(folder);
    this.isUnsaved = false;
  }

  isAcknowledged({ id, version }) {
    return this.acknowledged.get(id) === String(version);
  }

  // The version is CONNECTION.NUMBER. A last will thus follows every state of its connection, and precedes those of the next.
  stateMessage(state, number) {
    return { id: this.name, version: `${this.saved.connection}.${String(number).padStart(9, "0")}`, state, time: new Date().toISOString() };
  }

  connect() {
    this.saved.connection = Math.max(Date.now(), this.saved.connection + 1);
    this.save();
    Object.assign(this, { state: null, states: 0 });
    const payload = JSON.stringify(this.stateMessage("offline", 999_999_999));
    const will = { topic: `machines/${this.name}/state`, payload, qos: 1, retain: true };
    const { url, ...login } = this.broker;
    this.client = mqtt.connect(url, { ...login, will, keepalive: 10, reconnectPeriod: 0 });
    this.client.on("connect", () => this.client.subscribe("machines/acknowledged", () => this.report()));
    this.client.on("message", (_, bytes) => this.onAcknowledgement(bytes));
    this.client.on("error", (error) => this.warn(`cannot use the broker: ${error.message}`));
    this.client.once("close", () => (this.client = null));
  }

  onAcknowledgement(bytes) {
    try {
      const { id, version, topic } = JSON.parse(bytes);
      if (topic.startsWith(`machines/${this.name}/`)) this.acknowledged.set(id, version);
    } catch (error) {
      this.warn(`ignoring an invalid acknowledgement: ${error.message}`);
    }
  }

  report() {
    try {
      // After a crash, an unsaved version would be used again for other totals.
      if (this.isUnsaved) this.save();
      if (!this.client) this.connect();
      if (!this.client.connected) return;
      const state = performance.now() - this.readAt < OFFLINE_MS ? "online" : "offline";
      if (state !== this.state?.state || Math.abs(Date.now() - Date.parse(this.state.time)) > CONFIRM_MS) {
        this.save(); // The time of an idle machine's last reading limits the gap after a restart.
        this.state = this.stateMessage(state, ++this.states);
      }
      for (const run of this.saved.runs) if (run.order) this.publish("count", { ...run, machine: this.name });
      this.publish("state", this.state);
    } catch (error) {
      this.warn(`cannot report: ${error.message}`);
      this.client?.end(true);
    }
  }

  publish(kind, message) {
    if (this.isAcknowledged(message)) return;
    this.client.publish(`machines/${this.name}/${kind}`, JSON.stringify(message), { retain: kind === "state" });
  }

  // Without a DISCONNECT packet, the broker publishes the last will.
  close() {
    clearInterval(this.timer);
    this.client?.end(true);
  }
};
