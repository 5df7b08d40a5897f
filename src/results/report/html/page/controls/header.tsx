import { h, type ComponentChildren, type VNode } from 'preact';
import { buildPageHeader, type PageHeader } from '../../page-header.ts';

interface HeaderProps extends PageHeader {
  readonly dashboardHref?: string | undefined;
  readonly children?: ComponentChildren;
}

/** The header that all pages share, as a Preact component. */
export function Header({ dashboardHref, children, ...header }: HeaderProps) {
  return buildPageHeader<VNode<object>>(h, header, { dashboardHref, details: <>{children}</> });
}
