import { z } from 'zod';
import { PORT_ROLES, PORT_STATES, type PortRole, type PortState } from './stp.ts';

export interface OvsPort {
  readonly state: PortState | null;
  readonly role: PortRole | null;
}

/** The spanning tree status of Open vSwitch in one node. */
export interface OvsStpStatus {
  /** The ports, by interface name. */
  readonly ports: ReadonlyMap<string, OvsPort>;
  /**
   * The bridges that run RSTP or STP. The identifiers have the BPDU format, and are null until the switch has reported
   * them.
   */
  readonly bridges: readonly { readonly bridgeId: string | null; readonly rootId: string | null }[];
}

// The value notation of RFC 7047 5.1.
const uuidSchema = z.tuple([z.literal('uuid'), z.string()]).transform(([, id]) => id);
const mapSchema = z
  .tuple([z.literal('map'), z.array(z.tuple([z.string(), z.string()]))])
  .transform(([, pairs]) => new Map(pairs));
const createSetSchema = (atom: z.ZodType<string>): z.ZodType<string[]> =>
  z.union([
    z.tuple([z.literal('set'), z.array(atom)]).transform(([, atoms]) => atoms),
    atom.transform((only) => [only]),
  ]);

// Columns from ovs-vswitchd.conf.db(5).
const bridgeRowSchema = z.object({
  ports: createSetSchema(uuidSchema),
  rstp_enable: z.boolean(),
  rstp_status: mapSchema,
  stp_enable: z.boolean(),
  status: mapSchema,
});
const portRowSchema = z.object({
  interfaces: createSetSchema(uuidSchema),
  rstp_status: mapSchema,
  status: mapSchema,
});
const interfaceRowSchema = z.object({ name: z.string(), link_state: createSetSchema(z.string()) });
type BridgeRow = z.infer<typeof bridgeRowSchema>;
type PortRow = z.infer<typeof portRowSchema>;
type InterfaceRow = z.infer<typeof interfaceRowSchema>;

type RowUpdates<Row> = Record<string, { new?: Row | undefined }>;
const createUpdatesSchema = <Row>(row: z.ZodType<Row>): z.ZodType<RowUpdates<Row>> =>
  z.record(z.string(), z.object({ new: row.optional() })).default({});
const tableUpdatesSchema = z.object({
  Bridge: createUpdatesSchema(bridgeRowSchema),
  Port: createUpdatesSchema(portRowSchema),
  Interface: createUpdatesSchema(interfaceRowSchema),
});

export const MONITOR_REQUESTS: Readonly<Record<string, { columns: string[] }>> = {
  Bridge: { columns: Object.keys(bridgeRowSchema.shape) },
  Port: { columns: Object.keys(portRowSchema.shape) },
  Interface: { columns: Object.keys(interfaceRowSchema.shape) },
};

/** A replica of the spanning tree data in a switch's database. */
export class OvsTables {
  readonly #bridges = new Map<string, BridgeRow>();
  readonly #ports = new Map<string, PortRow>();
  readonly #interfaces = new Map<string, InterfaceRow>();

  /** Applies table updates. Returns false if they are invalid, in which case the replica is out of date. */
  update(updates: unknown): boolean {
    const { data } = tableUpdatesSchema.safeParse(updates);
    if (data === undefined) return false;
    applyUpdates(data.Bridge, this.#bridges);
    applyUpdates(data.Port, this.#ports);
    applyUpdates(data.Interface, this.#interfaces);
    return true;
  }

  getStatus(): OvsStpStatus {
    const bridges = [...this.#bridges.values()];
    const ports = new Map<string, OvsPort>();
    for (const bridge of bridges) {
      const hasStatus = !isStpEnabled(bridge) || readIdentifiers(bridge).rootId !== null;
      for (const port of lookUpRows(bridge.ports, this.#ports)) {
        for (const member of lookUpRows(port.interfaces, this.#interfaces)) {
          const portStatus = readRstpPort(port) ?? readStpPort(port) ?? readNonStpPort(member);
          ports.set(member.name, hasStatus ? portStatus : UNKNOWN_PORT);
        }
      }
    }
    return { ports, bridges: bridges.filter(isStpEnabled).map(readIdentifiers) };
  }
}

export const UNKNOWN_PORT: OvsPort = { state: null, role: null };
export const DISABLED_PORT: OvsPort = { state: 'disabled', role: 'disabled' };

function applyUpdates<Row>(updates: RowUpdates<Row>, table: Map<string, Row>): void {
  for (const [id, { new: row }] of Object.entries(updates)) {
    if (row === undefined) table.delete(id);
    else table.set(id, row);
  }
}

function lookUpRows<Row>(ids: readonly string[], table: ReadonlyMap<string, Row>): Row[] {
  return ids.map((id) => table.get(id)).filter((row) => row !== undefined);
}

function isStpEnabled(bridge: BridgeRow): boolean {
  return bridge.rstp_enable || bridge.stp_enable;
}

/**
 * Returns the bridge and root IDs in BPDU format. For RSTP, Open vSwitch puts an extra dot between the priority and the
 * system ID extension ('8.000.aac1ab000001'), which is removed.
 */
function readIdentifiers({ rstp_status: rstpStatus, status }: BridgeRow): OvsStpStatus['bridges'][number] {
  return {
    bridgeId: rstpStatus.get('rstp_bridge_id')?.replace('.', '') ?? status.get('stp_bridge_id') ?? null,
    rootId: rstpStatus.get('rstp_root_id')?.replace('.', '') ?? status.get('stp_designated_root') ?? null,
  };
}

/** RSTP's Discarding state covers three STP states, which the role distinguishes (802.1D-2004 table 17-1). */
const DISCARDING_STATE_BY_ROLE: Readonly<Record<PortRole, PortState>> = {
  root: 'listening',
  designated: 'listening',
  alternate: 'blocking',
  backup: 'blocking',
  disabled: 'disabled',
};

function readRstpPort({ rstp_status: status }: PortRow): OvsPort | undefined {
  const state = status.get('rstp_port_state');
  if (state === undefined) return undefined;
  const role = parseEnum(PORT_ROLES, status.get('rstp_port_role'));
  const isDiscarding = state === 'Discarding' && role !== null;
  return { state: isDiscarding ? DISCARDING_STATE_BY_ROLE[role] : parseEnum(PORT_STATES, state), role };
}

function readStpPort({ status }: PortRow): OvsPort | undefined {
  const state = status.get('stp_state');
  if (state === undefined) return undefined;
  if (state === 'disabled') return DISABLED_PORT;
  return { state: parseEnum(PORT_STATES, state), role: parseEnum(PORT_ROLES, status.get('stp_role')) };
}

/** Returns the status of a port that does not run spanning tree. It forwards whenever its link is up. */
function readNonStpPort({ link_state: [link] }: InterfaceRow): OvsPort {
  if (link === undefined) return UNKNOWN_PORT;
  return link === 'up' ? { state: 'forwarding', role: 'disabled' } : DISABLED_PORT;
}

function parseEnum<Name extends string>(names: readonly Name[], text: string | undefined): Name | null {
  return names.find((name) => name === text?.toLowerCase()) ?? null;
}
