import assert from 'node:assert/strict';
import type { DaemonResponse } from '../../../../../src/plugins/observe/clients/daemon-session.ts';
import { ReplicationReducer } from '../../../../../src/plugins/observe/replication/replication-reducer.ts';
import { replication } from '../../../../../src/plugins/observe/replication/replication.ts';
import { parseTimelineHistory } from '../../../../../src/plugins/observe/replication/postgres-runtime.ts';
import type { ReplicationStatus } from '../../../../../src/plugins/observe/replication/replication-status.ts';
import { SignalRecorder, lab, S } from '../two-site-lab.ts';

const params = { nodes: ['pg-a', 'pg-b'], poll: S };

/** Returns the status of a primary. `branches` has the [timeline, end position] of each earlier timeline. */
function primary(timeline: number, position: number, branches: [number, number][] = []): ReplicationStatus {
  const branchPositions = new Map(branches.map(([history, endPosition]) => [String(history), endPosition]));
  return {
    role: 'primary',
    historyId: String(timeline),
    timeline,
    position,
    branchPositions,
  };
}

function replica(timeline: number, position: number): ReplicationStatus {
  return {
    role: 'replica',
    historyId: String(timeline),
    timeline,
    position,
    branchPositions: new Map(),
  };
}

/** Runs one round per second. */
function runRounds(
  ...rounds: readonly (readonly [DaemonResponse<ReplicationStatus>, DaemonResponse<ReplicationStatus>])[]
): SignalRecorder {
  const recorder = new SignalRecorder(replication.signals('db', params, lab));
  const reducer = new ReplicationReducer('db', params.nodes, recorder.set, { pollNs: S });
  rounds.forEach((responses, second) => {
    responses.forEach((response, i) => {
      reducer.onResponse(params.nodes[i] ?? '', response, second * S);
    });
    reducer.onRound(second * S);
  });
  return recorder;
}

describe('ReplicationReducer', () => {
  it('names a replica that does not follow the primary', () => {
    const reducer = new ReplicationReducer('db', params.nodes, () => undefined, { pollNs: S });
    reducer.onResponse('pg-a', primary(2, 100), 0);
    reducer.onResponse('pg-b', replica(1, 0), 0);
    assert.deepEqual(reducer.explain('db.in-sync'), ['pg-b does not follow the primary pg-a']);
    reducer.onResponse('pg-b', replica(2, 100), S);
    assert.deepEqual(reducer.explain('db.in-sync'), []);
  });

  it('does not count primaries while a server is not observed', () => {
    const recorder = new SignalRecorder(replication.signals('db', params, lab));
    const reducer = new ReplicationReducer('db', params.nodes, recorder.set, { pollNs: S });
    reducer.onResponse('pg-a', primary(1, 100), 0);
    reducer.onResponse('pg-b', replica(1, 100), 0);
    reducer.onRound(0);
    reducer.onUnobserved('pg-c is not observed', S);
    reducer.onRound(2 * S);
    assert.deepEqual(recorder.history('db.primaries'), [[1, 0], [null, 1]]); // prettier-ignore
  });

  it('gives a replica that has never synchronized a lag from the first write that it missed', () => {
    const alone = (writeVersion: number) => ({ ...primary(1, 0), writeVersion });
    const rounds = [1, 1, 2, 2, 2].map((writeVersion) => [alone(writeVersion), replica(7, 0)] as const);
    const getLag = (...first) => runRounds(...first).reported.get('db.lag["pg-b"]');
    assert.equal(getLag(...rounds.slice(0, 2)), null);
    assert.deepEqual(getLag(...rounds), { silent: [], min: 2 * S, estimate: 2 * S });
    assert.equal(getLag(...rounds, [alone(2), replica(1, 0)]), 0);
  });

  it("is in sync when a replica has the primary's data from the previous round", () => {
    const recorder = runRounds([primary(1, 100), replica(1, 90)], [primary(1, 200), replica(1, 100)]);
    assert.deepEqual(recorder.history('db.in-sync'), [
      [null, 0],
      [true, 1],
    ]);
    assert.equal(recorder.get('db.behind["pg-b"]'), 100);
    assert.equal(recorder.get('db.primary'), 'pg-a');
  });

  it('counts a writable replica as a primary, and does not know its divergence once it has written', () => {
    const round = (writeVersion, isWritableReplica?) => [
      primary(1, 100),
      { ...replica(1, 100), writeVersion, isWritableReplica },
    ];
    const recorder = runRounds(round(1), round(1, true), round(2, true), round(2));
    assert.deepEqual(recorder.history('db.primaries'), [[1, 0], [2, 1], [1, 3]]); // prettier-ignore
    for (const path of ['db.diverged', 'db.parted["pg-b"]']) {
      assert.deepEqual(recorder.history(path), [[0, 0], [null, 2]]); // prettier-ignore
    }
    assert.deepEqual(recorder.history('db.primary'), [['pg-a', 0]]);
    assert.deepEqual(recorder.history('db.behind["pg-b"]'), [[0, 0]]);
  });

  it('measures the lag from when the primary wrote the oldest missing data', () => {
    const recorder = runRounds(
      [primary(1, 100), replica(1, 100)],
      [primary(1, 150), replica(1, 100)],
      [primary(1, 150), replica(1, 100)],
      [primary(1, 170), replica(1, 100)],
      [primary(1, 170), replica(1, 150)],
    );
    assert.deepEqual(recorder.history('db.lag["pg-b"]'), [
      [0, 0],
      [0.5 * S, 1],
      [1.5 * S, 2],
      [2.5 * S, 3],
      [1.5 * S, 4],
    ]);
    assert.deepEqual(recorder.reported.get('db.lag["pg-b"]'), { silent: [], min: S, max: 2 * S, estimate: 1.5 * S });
  });

  it('includes the writes made while a server was down or frozen', () => {
    const lagAfterOutage = (response: DaemonResponse<ReplicationStatus>) =>
      runRounds(
        [primary(1, 100), replica(1, 100)],
        [primary(1, 200), response],
        [primary(1, 300), response],
        [primary(1, 400), response],
        [primary(1, 500), replica(1, 100)],
        [primary(1, 500), replica(1, 500)],
      ).history('db.lag["pg-b"]');
    const expectedLag = [
      [3.5 * S, 4],
      [0, 5],
    ];
    assert.deepEqual(lagAfterOutage('down').slice(-2), expectedLag);
    assert.deepEqual(lagAfterOutage(null).slice(-2), expectedLag);
  });

  it('reports an unknown lag for data written before the first poll', () => {
    const recorder = runRounds([primary(1, 100), replica(1, 40)], [primary(1, 100), replica(1, 50)]);
    assert.equal(recorder.get('db.lag["pg-b"]'), null);
    assert.equal(recorder.get('db.behind["pg-b"]'), 50);
  });

  it('reports two primaries, and the diverged writes of the old one', () => {
    const recorder = runRounds([primary(1, 100), replica(1, 100)], [primary(1, 180), primary(2, 130, [[1, 110]])]);
    assert.equal(recorder.get('db.primaries'), 2);
    assert.equal(recorder.get('db.primary'), 'pg-b');
    assert.equal(recorder.get('db.diverged'), 1);
    assert.equal(recorder.get('db.parted["pg-a"]'), 70);
    assert.equal(recorder.get('db.in-sync'), false);
  });

  it('reports two simultaneously promoted servers as diverged, despite equal timeline numbers', () => {
    const recorder = runRounds(
      [replica(1, 100), replica(1, 90)],
      [primary(2, 180, [[1, 100]]), primary(2, 130, [[1, 90]])],
    );
    assert.equal(recorder.get('db.diverged'), 1);
    assert.equal(recorder.get('db.parted["pg-b"]'), 40);
    assert.equal(recorder.get('db.behind["pg-b"]'), 90);
    assert.equal(recorder.get('db.primary'), null);
  });

  it('finds the branch position of an old primary when the new one reports only its parent history', () => {
    const recorder = runRounds(
      [primary(1, 100), replica(1, 100)],
      [primary(1, 130), primary(2, 120, [[1, 110]])],
      [primary(1, 150), primary(3, 140, [[2, 125]])],
    );
    assert.equal(recorder.get('db.primary'), 'pg-b');
    assert.equal(recorder.get('db.parted["pg-a"]'), 40);
  });

  it('reports an old primary without later writes as behind, not diverged', () => {
    const recorder = runRounds([replica(1, 110), primary(2, 130, [[1, 110]])]);
    assert.equal(recorder.get('db.diverged'), 0);
    assert.equal(recorder.get('db.behind["pg-a"]'), 20);
  });

  it('reports the lag of a diverged server', () => {
    const before = [primary(1, 100), replica(1, 100)] as const;
    const promoted = (position: number) => primary(2, position, [[1, 100]]);
    const recorder = runRounds(before, [primary(1, 900), promoted(200)], [primary(1, 950), promoted(300)]);
    assert.equal(recorder.get('db.lag["pg-a"]'), 1.5 * S);
    assert.equal(recorder.get('db.parted["pg-a"]'), 850);
  });

  it('does not count heartbeats as writes on the old or the new primary', () => {
    const withWriteVersion = (count: number, server: ReplicationStatus): ReplicationStatus => ({
      ...server,
      writeVersion: count,
    });
    const promoted = (position: number) => withWriteVersion(4, primary(2, position, [[1, 100]]));
    const start = [withWriteVersion(4, primary(1, 100)), withWriteVersion(4, replica(1, 100))] as const;
    const cut = [
      [withWriteVersion(4, primary(1, 180)), withWriteVersion(4, replica(1, 100))],
      [withWriteVersion(4, primary(1, 260)), promoted(150)],
    ] as const;
    const idle = runRounds(start, ...cut);
    const signalNames = ['diverged', 'parted["pg-a"]', 'behind["pg-a"]', 'lag["pg-a"]'];
    assert.deepEqual(
      signalNames.map((name) => idle.get(`db.${name}`)),
      [0, 0, 0, 0],
    );
    assert.equal(runRounds(start, cut[0]).get('db.in-sync'), true);
    const written = runRounds(start, ...cut, [withWriteVersion(5, primary(1, 300)), promoted(170)]);
    assert.equal(written.get('db.diverged'), 1);
    assert.equal(written.get('db.parted["pg-a"]'), 40);
  });

  it('distinguishes two databases that have the same timeline numbers', () => {
    const createStatus = (database: string, server: ReplicationStatus): ReplicationStatus => ({
      ...server,
      databaseId: database,
    });
    const recorder = new SignalRecorder(replication.signals('db', params, lab));
    const reducer = new ReplicationReducer('db', params.nodes, recorder.set, { pollNs: S });
    reducer.onResponse('pg-a', createStatus('71', primary(1, 100)), S);
    reducer.onResponse('pg-b', createStatus('72', primary(1, 900)), S);
    reducer.onRound(S);
    assert.match(
      reducer.groupingProblem ?? '',
      /^pg-a and pg-b have different databases, and chaos cannot follow logical replication;/,
    );
    for (const name of ['primaries', 'primary', 'diverged', 'behind["pg-a"]']) {
      assert.equal(recorder.get(`db.${name}`), null, name);
    }
    reducer.onResponse('pg-b', createStatus('71', replica(1, 100)), 2 * S);
    reducer.onRound(2 * S);
    assert.equal(recorder.get('db.primary'), 'pg-a');
  });

  it('does not treat two masters without a shared history as a split brain', () => {
    const createStatus = (history: string): ReplicationStatus => ({
      ...primary(1, 100),
      historyId: history,
    });
    const observeTwoMasters = (areListed: boolean): SignalRecorder => {
      const recorder = new SignalRecorder(replication.signals('db', params, lab));
      const reducer = new ReplicationReducer('db', params.nodes, recorder.set, {
        pollNs: S,
        hasExplicitServerList: areListed,
      });
      reducer.onResponse('pg-a', createStatus('aa'), S);
      reducer.onResponse('pg-b', createStatus('bb'), S);
      reducer.onRound(S);
      // A server that is down keeps its database.
      reducer.onResponse('pg-b', 'down', 2 * S);
      reducer.onRound(2 * S);
      return recorder;
    };
    assert.deepEqual(observeTwoMasters(false).history('db.primaries'), [[null, 1]]);
    assert.deepEqual(observeTwoMasters(true).history('db.primaries'), [
      [2, 1],
      [1, 2],
    ]);
  });

  it('reports unknown totals while a server does not respond', () => {
    const recorder = runRounds([primary(1, 100), null]);
    for (const name of ['primaries', 'primary', 'in-sync', 'diverged', 'lag["pg-b"]']) {
      assert.equal(recorder.get(`db.${name}`), null, name);
    }
    assert.deepEqual(recorder.reported.get('db.primaries'), { silent: ['pg-b'], min: 1, max: 2 });
    assert.deepEqual(recorder.reported.get('db.primary'), { silent: ['pg-b'], candidates: ['pg-a', 'pg-b'] });
  });

  it('is not in sync without a running replica, or without a primary', () => {
    const withoutReplica = runRounds([primary(1, 100), 'down'], [primary(1, 100), 'down']);
    assert.equal(withoutReplica.get('db.in-sync'), false);
    assert.equal(withoutReplica.get('db.role["pg-b"]'), 'down');
    const withoutPrimary = runRounds(['down', replica(1, 100)]);
    assert.equal(withoutPrimary.get('db.primary'), 'none');
    assert.equal(withoutPrimary.get('db.in-sync'), false);
  });
});

describe('parseTimelineHistory', () => {
  it('returns the position at which each earlier timeline ended', () => {
    const text = '1\t0/3000148\tno recovery target specified\n\n2\t1/A0\tbefore 2000-01-01\n';
    assert.deepEqual(
      [...parseTimelineHistory(text)],
      [
        ['1', 0x3000148],
        ['2', 2 ** 32 + 0xa0],
      ],
    );
  });
});
