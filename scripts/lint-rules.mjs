// The project's own lint rules, as an oxlint plug-in. .oxlintrc.json says where each rule applies.

/** Returns a rule that reports every node that matches the selector. oxlint has no `no-restricted-syntax`. */
const forbid = (selector, message) => ({
  create: (context) => ({ [selector]: (node) => context.report({ node, message }) }),
});

export default {
  meta: { name: 'chaos' },
  rules: {
    'no-spread-into-math': forbid(
      "CallExpression[callee.object.name='Math'] > SpreadElement",
      'Use minOf or maxOf. Spreading a long list into arguments overflows the stack.',
    ),
    'no-math-random': forbid(
      "CallExpression[callee.object.name='Math'][callee.property.name='random']",
      'Derive random numbers from the seed.',
    ),
    'no-date-now': forbid(
      "CallExpression[callee.object.name='Date'][callee.property.name='now']",
      'Use the lab clock.',
    ),
    'no-this-alias': forbid(
      "VariableDeclarator[id.type='Identifier'] > ThisExpression, AssignmentExpression[left.type='Identifier'] > ThisExpression",
      'Use an arrow function instead of an alias for `this`.',
    ),
  },
};
