// Reads the counters and the order of one machine over an encrypted OPC UA connection.
const { setTimeout: pause } = require("timers/promises");
const ua = require("node-opcua");

const CONNECT_MS = 30_000;
const READ_MS = 5000;
const RETRY_MS = 2000;
const RANGES = { Byte: 2 ** 8, SByte: 2 ** 8, UInt16: 2 ** 16, Int16: 2 ** 16, UInt32: 2 ** 32, Int32: 2 ** 32 };

ua.setWarningLogger(() => {}); // The library would log every attempt to reach a dead machine. read() logs each cause once.

let certificates; // All readers share the gateway's certificate and its list of trusted servers.
let hasCertificate;

function within(ms, work) {
  let timer;
  const late = new Promise((_, reject) => (timer = setTimeout(reject, ms, new Error(`no response within ${ms} ms`))));
  return Promise.race([work, late]).finally(() => clearTimeout(timer));
}

// node-opcua returns a 64-bit integer as its two halves.
function scalar({ dataType, value }) {
  return ua.DataType[dataType].endsWith("Int64") ? (BigInt(value[0]) << 32n) + BigInt(value[1]) : value;
}

function counter(variant) {
  const text = String(scalar(variant)).trim();
  if (!/^-?\d{1,15}$/.test(text)) throw new Error(`the counter value '${text}' is not a whole number`);
  return { value: Number(text), range: RANGES[ua.DataType[variant.dataType]] };
}

exports.Reader = class {
  constructor(machine, pki, warn) {
    Object.assign(this, { machine, warn });
    certificates ??= new ua.OPCUACertificateManager({ rootFolder: pki, automaticallyAcceptUnknownCertificate: false });
    certificates.referenceCounter++; // Otherwise, each disconnection would dispose of it.
  }

  // Returns {order, counters}, or nothing if the machine cannot be read or an earlier call still waits.
  async read() {
    if (this.busy) return;
    this.busy = true;
    try {
      this.session ??= await within(CONNECT_MS, this.connect());
      const reading = await within(READ_MS, this.readTags());
      this.problem = null;
      return reading;
    } catch (error) {
      if (error.message !== this.problem) this.warn(`cannot read ${this.machine.endpoint}: ${error.message}`);
      this.problem = error.message;
      this.close();
      await pause(RETRY_MS);
    } finally {
      this.busy = false;
    }
  }

  async connect() {
    const client = (this.client = ua.OPCUAClient.create({
      applicationName: "mainstay-gateway",
      securityMode: ua.MessageSecurityMode.SignAndEncrypt,
      securityPolicy: ua.SecurityPolicy.Basic256Sha256,
      clientCertificateManager: certificates,
      endpointMustExist: false,
      connectionStrategy: { maxRetry: 0 }, // A new client replaces a failed one, whatever the cause was.
    }));
    await (hasCertificate ??= certificates.initialize().then(() => client.createDefaultCertificate()));
    const { endpoint, username, password } = this.machine;
    await client.connect(endpoint);
    return client.createSession(username ? { type: ua.UserTokenType.UserName, userName: username, password } : undefined);
  }

  // One request keeps the counters and their order together. A subscription would deliver them separately.
  async readTags() {
    const tags = Object.entries(this.machine.tags);
    const results = await this.session.read(tags.map(([, nodeId]) => ({ nodeId, attributeId: ua.AttributeIds.Value })));
    const reading = { order: "", counters: {} };
    tags.forEach(([name, nodeId], i) => {
      const { statusCode, value } = results[i];
      if (statusCode.value >>> 30) throw new Error(`${nodeId} has the status ${statusCode.name}`);
      if (name === "order") reading.order = String(scalar(value) || "").split("\0")[0].trim();
      else reading.counters[name] = counter(value);
    });
    return reading;
  }

  close() {
    const { client, session } = this;
    this.client = this.session = null;
    // A PLC has few sessions, so the gateway tries to release its own.
    Promise.allSettled([within(READ_MS, session?.close())]).then(() => Promise.allSettled([client?.disconnect()]));
  }
};
