// The comparison page needs no script. This folder exists so that the build produces its style sheet.
export {};
